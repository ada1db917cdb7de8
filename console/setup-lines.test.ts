import { expect, it } from 'vitest'
import { pypiSetupLines } from '../src/formats/pypi/client/pypi-lines.js'
import { setupLines, tokenLines } from './setup-lines.js'

const URL = 'https://packages.example.org'

it('the login names a scope in which one can publish, and the other scopes follow', () => {
  const { npm } = setupLines(URL, [
    { role: 'reader', scope: 'payroll/' },
    { role: 'publisher', scope: 'crates/' },
    { role: 'owner', scope: 'acme/web' },
    { role: 'publisher', scope: 'acme/' },
  ])
  expect(npm).toEqual([
    `npm login --registry=${URL}/npm/ --scope=@acme`,
    `npm config set @payroll:registry=${URL}/npm/`,
    `npm publish --registry=${URL}/npm/`,
  ])
})

it('without a scope, the last command names the registry, so nothing goes to the public one', () => {
  expect(setupLines(URL, [{ role: 'admin', scope: '*' }]).npm?.at(-1)).toBe(
    `npm publish --registry=${URL}/npm/`,
  )
  expect(setupLines(URL, [{ role: 'reader', scope: '*' }]).pnpm?.at(-1)).toBe(
    `pnpm add NAME --registry=${URL}/npm/`,
  )
})

it('the welcome page has lines for each tool of the start page', () => {
  const lines = setupLines(URL, [{ role: 'publisher', scope: 'acme/' }])
  // It has the lines of `setup`, which does not know pdm.
  const { pdm: _, ...python } = pypiSetupLines(URL, undefined)
  expect(Object.keys(lines).sort()).toEqual(Object.keys({ ...tokenLines(URL, [], true), ...python }).sort())
  expect(lines.bun?.slice(-2)).toEqual([
    'ggen-market setup bun --scope @acme',
    `bun publish --registry=${URL}/npm/`,
  ])
})
