import { expect, test } from 'vitest'
import { parsePackageId } from '../../../model/package-id.js'
import type { RegistryContext } from '../../../registry/context.js'
import type { NewFile } from '../../../registry/publish/file-formats.js'
import { checkSymbolPackage } from './symbol-packages.js'

test('a cluster of version 5 refuses symbols, because its symbol server would never find them', async () => {
  const view = { files: () => [{ name: 'Web.1.0.0.nupkg' }], [Symbol.asyncDispose]: async () => {} }
  const contextOf = (clusterVersion: number) =>
    ({ state: { applied: { clusterVersion }, view: async () => view } }) as unknown as RegistryContext
  const file = { id: parsePackageId('nuget:web@1.0.0'), head: { name: 'Web.1.0.0.snupkg' } } as NewFile
  await expect(checkSymbolPackage(contextOf(5), file)).rejects.toMatchObject({ reason: 'MEMBERS_OUTDATED' })
  await expect(checkSymbolPackage(contextOf(6), file)).resolves.toBeUndefined()
})
