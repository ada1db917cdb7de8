/** Modules that are loaded together. Each part also has all that they import without `import()`. */
const PARTS = {
  // All that `--version` and `--help` need.
  program: /src\/cli\/program\.ts$/,
  // What most commands have in common.
  command:
    /src\/(model\/.*|config\/.*|cli\/command-context|access\/display-name|client\/pages|runtime\/process-identity)\.ts$/,
  // gRPC is in here.
  'registry-client': /src\/cli\/registry-place\.ts$/,
  node: /src\/server\.ts$/,
  gateway: /(src\/gateway\/gateway\.ts|console\/routes\.tsx)$/,
  // The files of the commands. `main.ts` is in no part: it waits for the command at its top level, so no other file may import it.
  others: /src\/cli\/(?!main\.ts|migrate\.ts|cluster\/|doctor\/|start\/)/,
}

/**
 * Returns a plugin of rolldown, and its function that names the chunk of a module. Node and gateway each load only their own code, and other
 * commands load neither. A module without a name gets a chunk for each set of commands that needs it.
 */
export function chunkPlan() {
  const modulesOf = {}
  const plugin = {
    name: 'chunk-plan',
    buildEnd() {
      for (const [part, pattern] of Object.entries(PARTS)) {
        const modules = new Set([...this.getModuleIds()].filter((id) => pattern.test(id)))
        for (const id of modules) for (const each of this.getModuleInfo(id).importedIds) modules.add(each)
        modulesOf[part] = modules
      }
    },
  }
  const name = (id) => {
    const parts = Object.keys(PARTS).filter((part) => modulesOf[part].has(id))
    if (['program', 'command', 'registry-client'].includes(parts[0])) return parts[0]
    return parts.includes('others') ? null : parts.join('-') || null
  }
  return { plugin, name }
}
