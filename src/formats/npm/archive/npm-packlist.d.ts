declare module 'npm-packlist' {
  import type { EventEmitter } from 'node:events'
  import type { Stats } from 'node:fs'

  namespace packlist {
    /** The properties of an installed package that the walker needs, as in `@npmcli/arborist`. */
    interface Node {
      /** Path of the package. For a link, this is the link itself and not its target. */
      readonly path: string
      readonly isLink: boolean
      readonly isProjectRoot: boolean
      readonly package: Package
      readonly edgesOut: ReadonlyMap<string, Edge>
      /** For a dependency: the target of a link, or the node itself. */
      readonly target?: Node
    }

    /** A dependency, and its package if that is installed. */
    interface Edge {
      readonly to: Node | undefined
      readonly peer: boolean
      readonly dev: boolean
    }

    /** The fields of a package.json that choose files, in npm's normalized form. */
    interface Package {
      readonly files?: readonly string[] | undefined
      readonly main?: string | undefined
      readonly browser?: string | undefined
      readonly bin?: Readonly<Record<string, string>> | undefined
      readonly bundleDependencies?: readonly string[] | undefined
    }

    interface Found {
      readonly entry: string
      /** Whether the rules include it if it is a file. */
      readonly file: boolean
      readonly dir: boolean
      readonly st: Stats
    }

    class Walker extends EventEmitter {
      constructor(tree: Node, options: object)
      readonly path: string
      readonly root: string
      readonly tree: Node
      readonly result: ReadonlySet<string>
      /** Names of files with rules, lowest precedence first. A symbol stands for rules that are not in a file. */
      readonly ignoreFiles: (string | symbol)[]
      start(): this
      onReaddir(names: readonly string[]): void
      addIgnoreFile(name: string, done: () => void): void
      onReadIgnoreFile(name: string | symbol, text: string, done: () => void): void
      onstat(found: Found, done: () => void): void
      /** Adds the files of bundled dependencies to the result. */
      gatherBundles(): Promise<void>
      walkerOpt(entry: string, options: object): object
      walker(entry: string, options: object, done: () => void): void
    }
  }

  const packlist: { readonly Walker: typeof packlist.Walker }
  export = packlist
}
