import { hash } from 'node:crypto'
import { expect, test } from 'vitest'
import { checkDeclared, readPackageBody } from './package-body.js'

const attachment = { 'web-1.0.0.tgz': { data: 'AAAA', length: 3 } }

test('attachments mean a publish, whatever else the body has', () => {
  const body = {
    _attachments: attachment,
    versions: { '1.0.0': { name: 'web' } },
    'dist-tags': { next: '1.0.0' },
    maintainers: [],
    users: {},
  }
  expect(readPackageBody(body)).toEqual({
    kind: 'publish',
    manifest: '{"name":"web"}',
    version: '1.0.0',
    declared: { length: 3 },
    tag: 'next',
  })
})

test('versions without attachments are those that stay, with their messages', () => {
  const body = {
    _rev: '7',
    _attachments: {},
    versions: { '1.0.0': { deprecated: 'old' }, '1.1.0': { deprecated: '' }, '1.2.0': {} },
    maintainers: [{ name: 'ada' }],
  }
  expect(readPackageBody(body)).toEqual({
    kind: 'versions',
    messages: new Map([
      ['1.0.0', 'old'],
      ['1.1.0', ''],
      ['1.2.0', undefined],
    ]),
    rev: '7',
  })
})

test('without versions the body changes owners or stars', () => {
  expect(readPackageBody({ _id: 'web', maintainers: [{ name: 'ada', email: '' }] })).toEqual({
    kind: 'owners',
    names: ['ada'],
  })
  expect(readPackageBody({ _id: 'web', users: { ada: true } })).toEqual({ kind: 'stars' })
})

test.each([
  ['nothing', undefined],
  ['null', null],
  ['a list', []],
  ['a text', 'web'],
  ['no known field', { name: 'web' }],
  ['versions without fields', { versions: null }],
  ['a version without fields', { versions: { '1.0.0': null } }],
  ['owners that are no list', { maintainers: {} }],
  ['an owner without fields', { maintainers: [null] }],
  ['attachments that are a text', { _attachments: 'x', versions: { '1.0.0': {} } }],
  ['an attachment without data', { _attachments: { 'web-1.0.0.tgz': {} }, versions: { '1.0.0': {} } }],
  ['an archive without a version', { _attachments: attachment, versions: {} }],
  ['an archive for two versions', { _attachments: attachment, versions: { '1.0.0': {}, '2.0.0': {} } }],
  ['a version that is none', { _attachments: attachment, versions: { one: {} } }],
  ['tags that are a list', { _attachments: attachment, versions: { '1.0.0': {} }, 'dist-tags': [] }],
])('%s is refused as bad input', (_, body) => {
  expect(() => readPackageBody(body)).toThrow(expect.objectContaining({ code: 'INVALID_ARGUMENT' }))
})

test('provenance is refused with what to do instead', () => {
  const body = {
    _attachments: { ...attachment, 'web-1.0.0.sigstore': { data: '{}' } },
    versions: { '1.0.0': {} },
  }
  expect(() => readPackageBody(body)).toThrow(
    expect.objectContaining({ help: 'publish without --provenance' }),
  )
})

test.each(['length', 'shasum', 'integrity'] as const)('an archive with another %s is refused', (field) => {
  const declaredFor = (text: string) => ({
    length: text.length,
    shasum: hash('sha1', text),
    integrity: `sha512-${hash('sha512', text, 'base64')}`,
  })
  const digests = { sizeBytes: 4, sha1: hash('sha1', 'sent'), sha512: hash('sha512', 'sent') } as never
  checkDeclared(declaredFor('sent'), digests)
  const wrong = { ...declaredFor('sent'), [field]: declaredFor('packed')[field] }
  expect(() => checkDeclared(wrong, digests)).toThrow(`${field} is `)
})
