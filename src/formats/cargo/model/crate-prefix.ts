// Crates are stored in the namespace `crates`. A scope for some of them is a prefix of their folded names: `cargo:acme-*`.
// Apply uses this file, so its results never change.

import { isImageName } from '../../../model/image-name.js'
import { CRATES_NAMESPACE } from './cargo-format.js'

/** Before a crate or a prefix of crates, wherever a text could be of any format. */
export const CARGO_PREFIX = 'cargo:'

/** The first cluster version with prefixes of crates as scopes. */
export const CRATE_PREFIXES_CLUSTER_VERSION = 5

/** Whether a scope is a prefix of crates, valid or not. */
export function isCratePrefix(scope: string | undefined): boolean {
  return scope?.startsWith(CARGO_PREFIX) === true
}

/** Returns `cargo:acme-web` for the crate `Acme_Web`. */
export function foldedCrate(name: string): string {
  return CARGO_PREFIX + name.toLowerCase().replaceAll('_', '-')
}

/** Whether a name in a namespace is a crate. Repositories of images can be in `crates` too. */
export function isCrate(namespace: string | undefined, name: string | undefined): name is string {
  return namespace === CRATES_NAMESPACE && name !== undefined && !isImageName(name)
}
