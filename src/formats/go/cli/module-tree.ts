import { readdir, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'

/** A regular file, by its path in the module. */
export interface TreeFile {
  readonly path: string
  readonly sizeBytes: number
  read(): Promise<Uint8Array>
}

const VERSION_CONTROL = ['.bzr', '.git', '.hg', '.svn']

/** Lists the files of a folder that is in no commit. It leaves out links, and the folders of version control. */
export async function filesInFolder(root: string, folder = ''): Promise<TreeFile[]> {
  const files: TreeFile[] = []
  for (const entry of await readdir(join(root, folder), { withFileTypes: true })) {
    const path = folder + entry.name
    const source = join(root, path)
    if (entry.isFile())
      files.push({ path, sizeBytes: (await stat(source)).size, read: () => readFile(source) })
    if (!entry.isDirectory() || VERSION_CONTROL.includes(entry.name)) continue
    for (const file of await filesInFolder(root, `${path}/`)) files.push(file)
  }
  return files
}
