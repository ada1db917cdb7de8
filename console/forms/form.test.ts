import { execFileSync } from 'node:child_process'
import { h } from 'preact'
import { renderToString } from 'preact-render-to-string'
import { expect, it } from 'vitest'
import { changesOf } from '../../test/console/form-changes.js'
import { ChangeForm } from '../change-form.js'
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

it.each([
  ['setUpstream', { name: 'acme', url: 'https://example.org' }],
  ['setUpstreamRule', { name: 'acme', demand: 'block' }],
  ['setWebhook', { webhook: 'acme', url: 'https://example.org' }],
  ['setQuota', { namespace: '@acme', versions: '5' }],
  ['setSso', { issuer: 'gitlab', clientId: 'packages', allow: '*' }],
] as const)('as a form that adds, %s replaces nothing that it does not show', async (name, typed) => {
  expect(await changesOf(name, { ...typed, taken: 'acme-2' })).not.toEqual([])
  await expect(changesOf(name, { ...typed, taken: 'acme\nhttps://gitlab.com' })).rejects.toMatchObject({
    reason: 'NAME_TAKEN',
  })
})

it('a form that is sent without its script puts no secret into the address', () => {
  expect(renderToString(h(ChangeForm, { change: 'setPassword', children: null }))).toContain('method="post"')
})

it('a damaged PEM does not keep a form from showing its command', () => {
  const publicKey = '-----BEGIN PUBLIC KEY----- M -----END PUBLIC KEY-----'
  expect(() => FORMS.addKey.commands({ publicKey })).not.toThrow()
})
