/** The manifest files, highest precedence first. New ones go last, so that no archive changes its meaning. */
export const MANIFEST_NAMES = [
  'package.toml',
  'package.json',
  'Cargo.toml',
  'pack.toml',
  'gpack.toml',
] as const
export type ManifestName = (typeof MANIFEST_NAMES)[number]
