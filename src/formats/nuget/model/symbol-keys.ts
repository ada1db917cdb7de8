// The keys by which debuggers ask for a PDB: https://github.com/dotnet/symstore/blob/main/docs/specs/SSQP_Key_Conventions.md.

/** The signature of a PDB is a GUID and an age, in hex. */
const SYMBOL_PATH = /^([^/]{1,255}\.pdb)\/([0-9a-f]{33,40})\/\1$/

/** Stands for the age in the signature of a portable PDB. */
export const PORTABLE_AGE = 'ffffffff'

export interface PdbIdentity {
  /** The name of the file, in lower case. */
  readonly name: string
  readonly signature: string
  /** Whether the signature is a hash of the content. Then nobody can make another PDB that has it. */
  readonly isVerified: boolean
}

/** Returns the key of a PDB in the index of files. Stored keys have this form, so it never changes. */
export function fileKeyOf({ name, signature, isVerified }: PdbIdentity): string {
  return `${isVerified ? 'verified-pdb' : 'pdb'}:${name}/${signature}`
}

/** Returns the keys that answer the path of a request, the best first. None if it is not that of a PDB. */
export function fileKeysAt(path: string): string[] {
  const [, name, signature] = SYMBOL_PATH.exec(path.toLowerCase()) ?? []
  if (name === undefined || signature === undefined) return []
  const kinds = signature.endsWith(PORTABLE_AGE) ? [true, false] : [false]
  return kinds.map((isVerified) => fileKeyOf({ name, signature, isVerified }))
}

/** The first cluster version with an index of the keys of files. */
export const SYMBOLS_CLUSTER_VERSION = 6
