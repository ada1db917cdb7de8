/**
 * The request header in which a caller names the newest cluster version whose names it accepts. Without it, lists leave out the namespaces
 * that clients of cluster version 3 throw on.
 */
export const NAMES_HEADER = 'ggen-names-version'
