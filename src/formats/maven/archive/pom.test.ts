import { expect, test, vi } from 'vitest'
import { fileInMemory } from '../../../archive/stored-file.js'
import { type Coordinates, inheritedLicense, POM_LIMITS, readPom } from './pom.js'

const pomOf = (inner: string) => readPom('a.pom', fileInMemory(Buffer.from(`<project>${inner}</project>`)))
const parent = (name: string) =>
  `<parent><groupId>g</groupId><artifactId>${name}</artifactId><version>1</version></parent>`
const reference = (name: string) => `\${${name}}`

test('properties lead to others, and one that leads back to itself stays as it is written', async () => {
  const properties = `<a>1${reference('b')}</a><b>2</b><loop>x${reference('loop')}</loop>`
  const pom = await pomOf(
    `<properties>${properties}</properties><name>${['a', 'loop', 'none'].map(reference).join(' ')}</name>`,
  )
  expect(pom.description).toBe(`12 x${reference('loop')} ${reference('none')}`)
})

test('properties that multiply are cut', async () => {
  const properties = [0, 1, 2, 3].map((at) => `<p${at}>${reference(`p${at + 1}`).repeat(60)}</p${at}>`)
  const pom = await pomOf(
    `<properties>${properties.join('')}<p4>x</p4></properties><url>${reference('p0')}</url>`,
  )
  expect(pom.homepage).toBe('x'.repeat(POM_LIMITS.textLengthMax))
})

test('references beyond a total stay as they are written', async () => {
  const developer = `<developer><name>${reference('a').repeat(50)}</name></developer>`
  const developers = developer.repeat(POM_LIMITS.referencesMax / 50 + 1)
  const pom = await pomOf(`<properties><a>x</a></properties><developers>${developers}</developers>`)
  expect(pom.developers.slice(-2)).toEqual(['x'.repeat(50), reference('a').repeat(50)])
})

test('a list is read up to a number of entries', async () => {
  const pom = await pomOf(
    `<dependencies>${'<dependency/>'.repeat(POM_LIMITS.listEntriesMax + 1)}</dependencies>`,
  )
  expect(pom.dependencies).toHaveLength(POM_LIMITS.listEntriesMax)
})

test('each parent in a loop is read once', async () => {
  const parentOf = vi.fn(({ artifactId }: Coordinates) => pomOf(parent(artifactId === 'a' ? 'b' : 'a')))
  expect(await inheritedLicense(await pomOf(parent('a')), parentOf)).toBeUndefined()
  expect(parentOf).toHaveBeenCalledTimes(2)
})

test('parents are read until they have a total size', async () => {
  const padding = `<!--${' '.repeat(POM_LIMITS.parentsBytesMax / 2)}-->`
  const parentOf = vi.fn(({ artifactId }: Coordinates) => pomOf(parent(`${artifactId}a`) + padding))
  await inheritedLicense(await pomOf(parent('a')), parentOf)
  expect(parentOf).toHaveBeenCalledTimes(2)
})
