import { expect, test } from 'vitest'
import type { ReachedUpstream } from '../../upstream/upstream-client.js'
import { findFileSupplier } from './file-supplier.js'

const POM = '1/lib-1.pom'
const JAR = '1/lib-1.jar'

test('the upstream that has just sent a POM supplies the jar, although that POM is not stored yet', async () => {
  const files: Record<string, string[]> = { first: [JAR], second: [POM, JAR] }
  const answerOf = ({ upstream }: ReachedUpstream, { version }: { version: string }) =>
    files[upstream]?.includes(version) ? { kind: 'document', versions: [] } : { kind: 'absent' }
  const context = { upstreamDocuments: { find: answerOf, peek: answerOf } }
  const upstreams = Object.keys(files).map((upstream) => ({ upstream }) as ReachedUpstream)
  const id = { protocol: 'maven', name: 'org:lib', version: JAR } as const
  const { supplies } = await findFileSupplier(context as never, { id, upstreams, cached: [] }, {})
  expect(supplies).toMatchObject([{ upstream: { upstream: 'second' } }])
})
