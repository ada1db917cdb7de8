import { afterAll, beforeAll } from 'vitest'
import type { PackageStore } from '../interface/package-store.js'
import type { Registry } from '../interface/registry.js'
import { registryFiles } from './registry-files.js'
import { registryPackages } from './registry-packages.js'
import { registryReads } from './registry-reads.js'
import { registryRecommendations } from './registry-recommendations.js'
import { RegistrySubject } from './registry-subject.js'
import { registryWrites } from './registry-writes.js'
import { HOOK_MS, suite } from './suite.js'

/** An empty registry. All tests of the suite share it. */
export interface RegistryHarness {
  readonly registry: Registry
  /** The store in which the registry looks for the content of registered versions. */
  readonly store: PackageStore
  close?(): Promise<void>
}

/**
 * Defines tests that every {@link Registry} must pass. Call it in a test file:
 *
 * ```ts
 * registryConformance('mine', async () => {
 *   const store = new MyStore()
 *   return { registry: await MyRegistry.open(store), store }
 * })
 * ```
 * @param options.files whether the registry has versions with files, such as Python releases. Default: false
 */
export function registryConformance(
  name: string,
  make: () => Promise<RegistryHarness>,
  options: { readonly files?: boolean } = {},
): void {
  suite(`registry: ${name}`, () => {
    const subject = new RegistrySubject()
    let harness: RegistryHarness | undefined

    beforeAll(async () => {
      harness = await make()
      subject.registry = harness.registry
      subject.store = harness.store
      subject.identity = await harness.registry.identity()
    }, HOOK_MS)
    afterAll(() => harness?.close?.(), HOOK_MS)

    registryWrites(subject)
    registryReads(subject)
    registryRecommendations(subject)
    registryPackages(subject)
    if (options.files === true) registryFiles(subject)
  })
}
