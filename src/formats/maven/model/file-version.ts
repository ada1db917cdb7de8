import { SNAPSHOT } from './maven-versions.js'

/** Returns the version of a file: its folder, or the build that its name has. It is the snapshot itself if the name has none. */
export function versionOfFile({ folder, file }: { readonly folder: string; readonly file: string }): string {
  if (!folder.endsWith(SNAPSHOT)) return folder
  const base = folder.slice(0, -SNAPSHOT.length)
  const build = /-\d{8}\.\d{6}-\d{1,9}(?=[.-]|$)/.exec(file)
  const isOfBase = build !== null && file.slice(0, build.index).endsWith(`-${base}`)
  return isOfBase ? base + build[0] : folder
}

/** @param path `FOLDER/FILE` */
export function folderOfFile(path: string): string {
  return path.split('/', 1)[0] ?? ''
}
