import { execFileSync } from 'node:child_process'
import { expect, it } from 'vitest'
import { formatCommands } from './form.js'
import { FORMS } from './forms.js'

it('a shell reads from a command the words that were typed', () => {
  const words = [
    "it's",
    '$HOME',
    '`id`',
    '*',
    'a b',
    '"',
    '\\',
    '',
    '~',
    '#x',
    'a\nb',
    '!!',
    '{a,b}',
    'acme/web@1.0.0',
  ]
  const script = `ggen-market() { printf '%s\\0' "$@"; }\n${formatCommands([words])}`
  expect(execFileSync('bash', ['-c', script], { encoding: 'utf8' }).split('\0').slice(0, -1)).toEqual(words)
})

it.each(Object.entries(FORMS))('the form %s has a command before anything is typed', (_, form) => {
  expect(formatCommands(form.commands({}))).toMatch(/^ggen-market [a-z]/)
})
