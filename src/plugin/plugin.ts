/**
 * The version of this interface. It rises when a plugin of the version before would no longer work. A WebAssembly plugin says which one it
 * was built for.
 */
export const PLUGIN_INTERFACE = 1

/** A version as `ggen-market info --json` prints it. Names and numbers are checked. */
export interface PluginVersion {
  readonly id: { readonly namespace?: string; readonly name: string; readonly version: string }
  /** `library`, `tool`, `template` or another lower-case word. */
  readonly kind: string
  readonly description?: string
  readonly authors: readonly string[]
  /** As the author wrote it, usually an SPDX expression. */
  readonly license?: string
  readonly repository?: string
  readonly homepage?: string
  readonly keywords: readonly string[]
  readonly categories: readonly string[]
  readonly language?: string
  readonly capabilities: readonly string[]
  readonly dependencies: readonly {
    readonly namespace?: string
    readonly name: string
    readonly requirement: string
    readonly kind: string
    readonly originalRequirement?: string
  }[]
  /** The file that is about to be added, if the version has files. Hash and size are its own. */
  readonly fileName?: string
  /** Absent on a version without content. */
  readonly contentHash?: { readonly algorithm: string; readonly digest: string }
  /** Absent if it is not known yet. */
  readonly sizeBytes?: number
  readonly readmeSha256?: string
  /** The keys that signed it. */
  readonly keyIds: readonly string[]
  /** ISO 8601. Absent before the publish. */
  readonly publishedAt?: string
  readonly yanked?: boolean
  readonly deprecated?: string
}

/** Whether a version may be published. */
export type Decision =
  | { readonly allowed: true }
  | {
      readonly allowed: false
      /** What is wrong, with the offending value. The publisher reads it. */
      readonly message: string
      /** What the publisher can do next. */
      readonly help?: string
    }

/** Packages that a resolution looks at, with their versions. */
export interface ResolveCandidates {
  /** Time of the newest log entry, ISO 8601. Measure ages against it. */
  readonly now: string
  readonly packages: readonly {
    /** `acme/web`, or `web` without a namespace. */
    readonly name: string
    readonly versions: readonly {
      readonly version: string
      readonly kind: string
      readonly publishedAt: string
      readonly yanked: boolean
      readonly deprecated: boolean
    }[]
  }[]
}

/** Versions that a resolution must not choose. All of them must be among the candidates. */
export interface ResolveRemovals {
  readonly remove: readonly { readonly name: string; readonly version: string }[]
}

/** One part of the quality of a package. */
export interface PluginScore {
  /** From 0 to 1. */
  readonly score: number
  /** What the owner can do to raise it. */
  readonly advice?: string
}

/** A file in the top folder of a package that is about to be published. */
export interface ManifestFile {
  /** Such as `pyproject.toml`. */
  readonly name: string
  readonly text: string
}

/** What a manifest says: a record as `ggen-market import` reads it. Null if the plugin does not know the file. */
export interface ReadManifest {
  readonly manifest: Readonly<Record<string, unknown>> | null
}

/** The hooks by name, with what they get and what they answer. */
export interface HookTypes {
  beforePublish: { input: PluginVersion; answer: Decision }
  afterPublish: { input: PluginVersion; answer: undefined }
  beforeResolve: { input: ResolveCandidates; answer: ResolveRemovals }
  score: { input: PluginVersion; answer: PluginScore }
  readManifest: { input: ManifestFile; answer: ReadManifest }
}

export type HookName = keyof HookTypes

/**
 * What a plugin can do. All hooks are optional. A plugin that runs in this process is an object of this form, and can do what the process can.
 * A WebAssembly plugin exports functions with the names in {@link HOOK_EXPORTS}: see README.md beside this file.
 */
export type Plugin = {
  /** Lower-case letters, digits and hyphens. Messages, logs and quality parts name the plugin so. */
  readonly name: string
} & {
  readonly [Name in HookName]?: (
    input: HookTypes[Name]['input'],
  ) => HookTypes[Name]['answer'] | Promise<HookTypes[Name]['answer']>
}

/** The function that a WebAssembly plugin exports for each hook. */
export const HOOK_EXPORTS = {
  beforePublish: 'before_publish',
  afterPublish: 'after_publish',
  beforeResolve: 'before_resolve',
  score: 'score',
  readManifest: 'read_manifest',
} as const satisfies Record<HookName, string>

/** A WebAssembly plugin that a program brings along. */
export interface WasmFile {
  /** See {@link Plugin}. */
  readonly name: string
  /** Path of the file, or its bytes. */
  readonly wasm: string | Uint8Array
  /** The plugin reads them with the `config` functions of its kit. */
  readonly settings?: Readonly<Record<string, string>> | undefined
}

/** A WebAssembly plugin, and where its bytes come from. */
export interface WasmPlugin {
  readonly name: string
  /** sha256 of the bytes, in hex. Other bytes are refused. */
  readonly hash?: string | undefined
  /** Reads the file. It is called when the plugin is first needed, and again if that failed. */
  readonly bytes: () => Promise<Uint8Array>
  /** The hooks that it had when it was added. If it can no longer be loaded, only these fail. Default: all. */
  readonly hooks?: readonly HookName[] | undefined
  /** The plugin reads them with the `config` functions of its kit. */
  readonly settings?: Readonly<Record<string, string>> | undefined
  /** It hears only of packages in these namespaces. `/` stands for those without one. Empty: all packages. */
  readonly namespaces?: readonly string[] | undefined
  /** What becomes of a publish if the plugin fails. Default `refuse`. */
  readonly onFailure?: 'refuse' | 'allow' | undefined
}
