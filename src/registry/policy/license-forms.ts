/**
 * Returns the texts under which a license is found: the whole expression, and each license in it. `(MIT OR Apache-2.0)` is found by `MIT`.
 * Older crates write `MIT/Apache-2.0`.
 */
export function licenseForms(license: string): readonly string[] {
  const parts = license.split(/[()/]|\s(?:OR|AND|WITH)\s/i).map((part) => part.trim())
  return [...new Set([license.trim(), ...parts])].filter((form) => form !== '')
}
