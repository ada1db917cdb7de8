/** Longest time to add up the usage, which reads every version. */
export const USAGE_MS_MAX = 10 * 60_000

/** The archives of a namespace, a format or an upstream. */
export interface GroupUsage {
  readonly name: string
  readonly versions: number
  /** An archive that several versions have counts once. */
  readonly bytes: number
  /** The part of `bytes` that something outside the group needs too. Removing the group does not free it. */
  readonly sharedBytes: number
}

/** What a retention rule or the limit of the upstream cache would remove now. */
export interface Removable {
  readonly versions: number
  /** At most: an archive stays while another version has it. */
  readonly bytes: number
}

/** What takes the space of a registry. Lists have the largest first. */
export interface RegistryUsage {
  readonly index: number
  /** All versions with an archive, also cached ones. */
  readonly versions: number
  /** Their archives, each once. */
  readonly bytes: number
  /** `/` stands for the packages without a namespace. Not more than a page has. */
  readonly namespaces: readonly GroupUsage[]
  readonly namespaceCount: number
  /** Includes cached versions. */
  readonly formats: readonly GroupUsage[]
  /** The name is empty for versions that no upstream is asked for any more. */
  readonly upstreams: readonly GroupUsage[]
  /** `rule` is empty for the rule about pre-releases. Not more than a page has. */
  readonly retention: readonly (Removable & { readonly namespace: string; readonly rule: string })[]
  /** Undefined if the cache has no limit. */
  readonly cacheLimit?: Removable | undefined
  /** The answering node. */
  readonly nodeId: string
  /** Its files that nothing needs, also the layers of removed images. They are removed when their leases end. */
  readonly garbageBytes: number
}
