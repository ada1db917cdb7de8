import { counted } from '../../model/count.js'
import type { SourcePackage } from './source.js'

/** What the source says about versions, and this registry cannot say: it did not see them being published. */
export interface LeftBehind {
  /** As the source calls it. */
  readonly package: string
  readonly what: 'trustEvidence'
  readonly versions: readonly string[]
}

export function leftBehindOf({ name, versions }: SourcePackage): LeftBehind[] {
  const attested = versions.filter((each) => each.hasTrustEvidence).map(({ version }) => version)
  return attested.length === 0 ? [] : [{ package: name, what: 'trustEvidence', versions: attested }]
}

export function leftBehindLine({ package: name, versions }: LeftBehind): string {
  const what = `provenance and trusted publishers of ${counted(versions.length, 'version')} do not move`
  return `warning: ${name}: ${what}, so the trustPolicy of pnpm finds no downgrade here; to keep them, serve the package from an upstream instead`
}
