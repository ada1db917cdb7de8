import { counted } from '../../model/count.js'
import type { SourcePackage } from './source.js'

/** What the source has or says, and this registry cannot. It does not fail the import. */
export type LeftBehind = {
  /** As the source calls it. */
  readonly package: string
} & (
  | { readonly what: 'trustEvidence'; readonly versions: readonly string[] }
  | { readonly what: keyof typeof ABOUT_FILES; readonly files: readonly string[] }
)

const ABOUT_FILES = {
  otherFiles: 'only its wheels and source archives move, so not',
  yankedFiles: 'only a whole release can be yanked here, so these yanked files do not move:',
  hashes: 'the source names no hash to check for',
} as const
const FILES_SHOWN = 5

export function leftBehindOf({ name, versions, leftBehind = [] }: SourcePackage): readonly LeftBehind[] {
  const attested = versions.filter((each) => each.hasTrustEvidence).map(({ version }) => version)
  return attested.length === 0 ? leftBehind : [{ package: name, what: 'trustEvidence', versions: attested }]
}

export function leftBehindLine(left: LeftBehind): string {
  if (left.what !== 'trustEvidence') {
    const more = left.files.length > FILES_SHOWN ? ` and ${left.files.length - FILES_SHOWN} more` : ''
    return `warning: ${left.package}: ${ABOUT_FILES[left.what]} ${left.files.slice(0, FILES_SHOWN).join(', ')}${more}`
  }
  const what = `provenance and trusted publishers of ${counted(left.versions.length, 'version')} do not move`
  return `warning: ${left.package}: ${what}, so the trustPolicy of pnpm finds no downgrade here; to keep them, serve the package from an upstream instead`
}
