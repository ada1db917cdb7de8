import { expect, test } from 'vitest'
import { NUGET_CONFIG } from './nuget-config.js'
import { NUGET_LOCK } from './nuget-lock.js'

const source = (value: string) => ({ at: ['packageSources', 'ggen-market'], value, isEntry: true }) as const
const BEFORE =
  '<configuration>\r\n  <!-- ours -->\r\n  <packageSources>\r\n    <add key="old" value="https://old.example" />\r\n  </packageSources>\r\n</configuration>\r\n'

test('the source comes after a <clear />, and the rest of the file stays', () => {
  const added =
    '    <clear />\r\n    <add key="ggen-market" value="http://a/?b&amp;c" allowInsecureConnections="true" />\r\n'
  const text = NUGET_CONFIG.edit(BEFORE, source('http://a/?b&c')) ?? ''
  expect(text).toBe(BEFORE.replace('  </packageSources>', `${added}$&`))
  expect(NUGET_CONFIG.edit(text, source('http://a/?b&c'))).toBe(text)
  expect(NUGET_CONFIG.edit(text, source('https://b'))).not.toMatch(/allowInsecure|http:/)
  expect(NUGET_CONFIG.read(text, ['packageSources', 'old'])).toBeUndefined()
})

test('an older <clear /> is moved, because NuGet ignores a second one', () => {
  const cleared = BEFORE.replace('    <add', '    <clear />\r\n$&')
  expect(NUGET_CONFIG.edit(cleared, source('https://a'))).toBe(NUGET_CONFIG.edit(BEFORE, source('https://a')))
  const twice = cleared.replace('  </packageSources>', '<clear/>$&')
  expect(NUGET_CONFIG.read(twice, ['packageSources', 'old'])).toBe('https://old.example')
})

test('a source that was added without a <clear /> gets one', () => {
  const wanted = NUGET_CONFIG.edit(BEFORE, source('https://a')) ?? ''
  expect(NUGET_CONFIG.edit(wanted.replace('    <clear />\r\n', ''), source('https://a'))).toBe(wanted)
})

test('a file that is no configuration is not changed', () => {
  for (const text of ['<configuration>', '<settings/>'])
    expect(NUGET_CONFIG.edit(text, source('https://a'))).toBeUndefined()
})

test('a lock file names each version once, and no project', () => {
  const framework = { Web: { type: 'Direct', resolved: '1.0' }, own: { type: 'Project' } }
  const lock = NUGET_LOCK.read(
    'packages.lock.json',
    JSON.stringify({ dependencies: { net8: framework, net9: framework } }),
  )
  expect(lock).toMatchObject({ used: [{ name: 'Web', version: '1.0.0' }], leftOut: 1 })
  expect(() => NUGET_LOCK.read('packages.lock.json', '{}')).toThrow('no lock file')
})
