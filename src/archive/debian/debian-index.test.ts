import { expect, test } from 'vitest'
import { toNamespace } from '../../model/package-id.js'
import { debianMetadata, readDebianIndex } from './debian-index.js'
import { debianVersion } from './debian-version.js'

const read = (text: string) => readDebianIndex(text.split('\n'))
const INDEX = `Package: web
Version: 1:2.0-1
Maintainer: Ann <ann@acme.example>
Depends: wire:any (>= 1.2), missing (<< 3) | mail-agent, web (= 1:2.0-1), wire:any (>= 1.2)
Pre-Depends: base
Recommends: docs
Description: serves pages
 and more of them
Homepage: https://web.acme.example
Tag: implemented-in::c, role::program,
 role::program
Section: net

Package: wire
Version: 1.3

Package: postbox
Version: 4
Provides: mail-agent (= 4), mail-reader
Description:

Package: wire
Version: 1.1
`

test('packages are read by the rule: names, versions, the alternative that counts', () => {
  const index = read(INDEX).packages
  expect(index.map(({ name, version }) => [name, version])).toEqual([
    ['web', debianVersion('1:2.0-1')],
    ['wire', debianVersion('1.3')],
    ['postbox', debianVersion('4')],
    ['wire', debianVersion('1.1')],
  ])
  expect(index[0]?.dependencies).toEqual([
    { name: 'base', requirement: '*', original: 'base' },
    { name: 'wire', requirement: `>=${debianVersion('1.2')}`, original: 'wire:any (>= 1.2)' },
    { name: 'postbox', requirement: '*', original: 'mail-agent' },
    { name: 'wire', requirement: `>=${debianVersion('1.2')}`, original: 'wire:any (>= 1.2)' },
  ])
})

test('a package becomes metadata: each dependency once, what is not there absent', () => {
  const [web, wire] = read(INDEX).packages.map((each) => debianMetadata(each, toNamespace('debian')))
  expect(web).toMatchObject({
    id: { namespace: 'debian', name: 'web', version: debianVersion('1:2.0-1') },
    kind: 'tool',
    description: 'serves pages',
    authors: ['Ann <ann@acme.example>'],
    homepage: 'https://web.acme.example',
    keywords: ['implemented-in::c', 'role::program'],
    categories: ['net'],
    language: 'c',
  })
  expect(web?.dependencies).toEqual([
    { namespace: 'debian', name: 'base', requirement: '*', kind: 'normal', originalRequirement: 'base' },
    {
      namespace: 'debian',
      name: 'wire',
      requirement: `>=${debianVersion('1.2')}`,
      kind: 'normal',
      originalRequirement: 'wire:any (>= 1.2)',
    },
    {
      namespace: 'debian',
      name: 'postbox',
      requirement: '*',
      kind: 'normal',
      originalRequirement: 'mail-agent',
    },
  ])
  expect(wire).toEqual({
    id: { namespace: 'debian', name: 'wire', version: debianVersion('1.3') },
    kind: 'library',
    authors: [],
    keywords: [],
    categories: [],
    capabilities: [],
    dependencies: [],
  })
})

test('what cannot be read is named with its reason, and costs no other package', () => {
  const paragraphs = [
    'Version: 9',
    'Package: bare',
    'Package: odd\nVersion: 1_0',
    'Package: open\nVersion: 1\nDepends: wire (>= 1',
    'Package: twice\nVersion: 1\nPackage: lost\nVersion: 1',
    'Package: wire\nVersion: 1.3',
  ]
  const { packages, unread } = read(paragraphs.join('\n\n'))
  expect(packages.map(({ name }) => name)).toEqual(['wire'])
  expect(unread.map(({ name, error }) => `${name}: ${error.message}`)).toEqual([
    'line 1: the package on line 1 cannot be read: it has no field Package',
    'bare: bare on line 3 cannot be read: it has no field Version',
    'odd: version "1_0" is not a Debian version',
    'open: open on line 8 cannot be read: "wire (>= 1" is not a valid relation',
    'twice: twice on line 12 cannot be read: line 14 repeats the field package; packages must be separated by an empty line',
  ])
})

test('a relation that does not hold for the architecture is left out', () => {
  const [web] = read(
    'Package: web\nVersion: 1\nArchitecture: amd64\nDepends: a [i386], b [amd64] | c, d [i386] | e',
  ).packages
  expect(web?.dependencies.map(({ name }) => name)).toEqual(['b', 'e'])
})

test('packages whose long versions differ only at their end are all kept', () => {
  const long = `1.0~git20210101.${'abcdef'.repeat(8)}`
  const text = ['a', 'b'].map((end) => `Package: web\nVersion: ${long}${end}-1`).join('\n\n')
  const { packages, unread } = read(`${text}\n\nPackage: site\nVersion: 1\nDepends: web (= ${long}a-1)`)
  expect(packages.map(({ name }) => name)).toEqual(['web', 'web', 'site'])
  expect(packages[2]?.dependencies[0]?.requirement).toBe(`=${packages[0]?.version}`)
  expect(unread).toEqual([])
})
