import { blobOf, descriptorOf } from '../../../integration/image-fixture.js'
import { CYCLONEDX } from '../../../integration/sbom-fixture.js'
import type { Generators } from '../filler.js'
import { jsonDocuments } from './syntax.js'

const descriptor = (name: string, mediaType?: string) => descriptorOf(blobOf(name, mediaType))
const CONFIG = descriptor('{}', 'application/vnd.oci.image.config.v1+json')

const MANIFEST_FIELDS: Generators<object> = {
  'width: layers': (fill) => ({ layers: fill.list((name) => descriptor(name)) }),
  'width: annotations': (fill) => ({ annotations: fill.table('a') }),
  'width: platforms': (fill) => ({
    config: undefined,
    manifests: fill.list((name) => ({ ...descriptor(name), platform: { os: name } })),
  }),
  'length: the description': (fill) => ({
    annotations: { 'org.opencontainers.image.description': fill.pattern(['a', ' ', '\n']) },
  }),
  'repetition: one SBOM': (fill) => ({
    config: descriptor('{}', CYCLONEDX),
    layers: fill.list(() => descriptor('a', CYCLONEDX)),
  }),
  'references: attestations': (fill) => ({
    config: undefined,
    manifests: fill.list((name) => ({
      ...descriptor(name),
      annotations: { 'vnd.docker.reference.digest': CONFIG.digest },
    })),
  }),
  'references: a long type of all envelopes': (fill) => ({
    annotations: { 'dev.sigstore.bundle.predicateType': fill.half.repeat('spd') },
    layers: fill.half.list((name) => descriptor(name, 'a/dsse')),
  }),
}

export const MANIFESTS = jsonDocuments(MANIFEST_FIELDS, (fields) => ({
  schemaVersion: 2,
  config: CONFIG,
  annotations: { a: 'b' },
  ...fields,
}))

const CONFIG_FIELDS: Generators<object> = {
  'width: fields': (fill) => fill.table(0),
  'width: labels': (fill) => ({ config: { Labels: fill.table('a') } }),
  'repetition: steps': (fill) => ({ history: fill.list(() => ({ created_by: 'a' })) }),
}

export const CONFIGS = jsonDocuments(CONFIG_FIELDS, (fields) => ({ ...fields, os: 'linux', rootfs: {} }))

function pagesOf(field: string, entryOf: (name: string) => unknown): Generators<string> {
  const lists: Generators<object> = {
    'width: entries': (fill) => ({ [field]: fill.list(entryOf, 3) }),
    'repetition: one entry': (fill) => ({ [field]: fill.list(() => entryOf('a'), 3) }),
  }
  return jsonDocuments(lists, (fields) => ({ [field]: [entryOf('a')], ...fields }))
}

export const TAG_PAGES = pagesOf('tags', (name) => name)
export const CATALOG_PAGES = pagesOf('repositories', (name) => `acme/${name}`)
export const REFERRER_PAGES = pagesOf('manifests', (name) => descriptor(name))
