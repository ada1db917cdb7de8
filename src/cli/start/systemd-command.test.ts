import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { unitLines } from './systemd-command.js'
import { backupScript } from './systemd-timers.js'

test('paths with spaces, quotes, specifiers and variables reach the command as they are', () => {
  expect(unitLines(['/usr/bin/node', '/opt/my "apps"/a\\b', '/srv/100%/$HOME'], 'ada', '/srv')).toContain(
    String.raw`ExecStart=/usr/bin/node "/opt/my \"apps\"/a\\b" /srv/100%%/$$HOME`,
  )
})

test.skipIf(process.platform === 'win32')(
  'the backup script writes both units unexpanded, enables the timer and takes a backup',
  () => {
    const units = mkdtempSync(join(tmpdir(), 'ggen-units-'))
    onTestFinished(() => rmSync(units, { recursive: true }))
    const target = '/mnt/my disk/100%/$HOME'
    const script = backupScript(['/usr/bin/ggen-market', 'cluster', 'backup', target], 'ada', target)
    const input = ['systemctl() { echo "$@"; }', ...script]
      .join('\n')
      .replaceAll('/etc/systemd/system', units)

    expect(execFileSync('sh', { input, encoding: 'utf8' }).trim().split('\n')).toEqual([
      'daemon-reload',
      'enable --now ggen-market-backup.timer',
      'start ggen-market-backup.service',
    ])
    const service = readFileSync(join(units, 'ggen-market-backup.service'), 'utf8')
    expect(service).toContain('ExecStart=/usr/bin/ggen-market cluster backup "/mnt/my disk/100%%/$$HOME"\n')
    expect(service).toContain('RequiresMountsFor="/mnt/my disk/100%%/$HOME"\n')
    expect(service).toContain('User=ada\n')
    expect(readFileSync(join(units, 'ggen-market-backup.timer'), 'utf8')).toContain('OnCalendar=03:15\n')
  },
)

test('the unit waits for the mount of its data, and takes variables from a file', () => {
  expect(unitLines(['node'], 'ada', '/mnt/100% full')).toEqual(
    expect.arrayContaining([
      'RequiresMountsFor="/mnt/100%% full"',
      'EnvironmentFile=-/etc/default/ggen-market',
    ]),
  )
})
