import { execFileSync } from 'node:child_process'
import { appendFileSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { netrcLine } from './netrc-line.js'

test('a new token takes the place of the last one, and other entries stay', () => {
  const HOME = mkdtempSync(join(tmpdir(), 'ggen-netrc-'))
  onTestFinished(() => rmSync(HOME, { recursive: true }))
  const paste = (token: string) =>
    execFileSync('sh', ['-ec', netrcLine('https://packages.example.org', token)], {
      env: { ...process.env, HOME },
    })
  paste('first')
  appendFileSync(join(HOME, '.netrc'), 'machine other.example.org\n  password 100%s')
  paste('second')
  expect(readFileSync(join(HOME, '.netrc'), 'utf8').trim()).toBe(
    'machine other.example.org\n  password 100%s\nmachine packages.example.org login __token__ password second',
  )
})
