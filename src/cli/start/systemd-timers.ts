/** Not in the unit, which everybody can read: they may have passwords. */
export const VARIABLES_FILE = '/etc/default/ggen-market'
const TOKEN_FILE = '/etc/default/ggen-market-advisories'

interface Job {
  readonly name: string
  readonly description: string
  readonly timerDescription: string
  readonly calendar: string
  readonly unitLines: readonly string[]
  readonly serviceLines: readonly string[]
}

export function backupScript(command: readonly string[], user: string, target: string): string[] {
  const job = {
    name: 'ggen-market-backup',
    description: 'Backup of the ggen-marketplace registry',
    timerDescription: 'Nightly backup of the ggen-marketplace registry',
    calendar: '03:15',
    unitLines: [mountLine(target)],
    serviceLines: [],
  }
  return ['set -e', ...timerLines(job, command, user)]
}

export function advisoriesScript(command: readonly string[], user: string, token: string): string[] {
  const job = {
    name: 'ggen-market-advisories',
    description: 'Import of security advisories into the ggen-marketplace registry',
    timerDescription: 'Import of security advisories, every six hours',
    calendar: '00/6:30',
    unitLines: [],
    serviceLines: [`EnvironmentFile=-${VARIABLES_FILE}`, `EnvironmentFile=${TOKEN_FILE}`],
  }
  return [
    'set -e',
    `rm -f ${TOKEN_FILE}`,
    `(umask 077 && echo 'GGEN_MARKET_TOKEN=${token}' > ${TOKEN_FILE})`,
    ...timerLines(job, command, user),
  ]
}

/** A timer needs two unit files. The script also runs the job once, so that a wrong setting shows at once. */
function timerLines(job: Job, command: readonly string[], user: string): string[] {
  return [
    `cat > /etc/systemd/system/${job.name}.service <<'UNIT'`,
    '[Unit]',
    `Description=${job.description}`,
    'After=ggen-market.service',
    ...job.unitLines,
    '',
    '[Service]',
    'Type=oneshot',
    `User=${user}`,
    ...job.serviceLines,
    `ExecStart=${command.map(unitWord).join(' ')}`,
    'NoNewPrivileges=yes',
    'UNIT',
    `cat > /etc/systemd/system/${job.name}.timer <<'UNIT'`,
    '[Unit]',
    `Description=${job.timerDescription}`,
    '',
    '[Timer]',
    `OnCalendar=${job.calendar}`,
    'RandomizedDelaySec=15min',
    'Persistent=true',
    '',
    '[Install]',
    'WantedBy=timers.target',
    'UNIT',
    'systemctl daemon-reload',
    `systemctl enable --now ${job.name}.timer`,
    `systemctl start ${job.name}.service`,
  ]
}

export function mountLine(folder: string): string {
  return `RequiresMountsFor=${JSON.stringify(folder.replaceAll('%', '%%'))}`
}

/** Escapes an argument as systemd.service(5) demands under "Command lines". */
export function unitWord(word: string): string {
  const escaped = word.replace(/[%$]/g, '$&$&')
  return /^[\w%$@+=:,./-]+$/.test(word) ? escaped : JSON.stringify(escaped)
}
