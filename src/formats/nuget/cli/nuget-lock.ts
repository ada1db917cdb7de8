import { asTable, tableOf, textOf } from '../../../archive/plain-value.js'
import {
  jsonOf,
  LockProblem,
  type LockReader,
  NO_LOCK,
  type UsedVersion,
} from '../../../cli/audit/lock-reader.js'
import { normalVersion } from '../model/nuget-versions.js'

/** Its hashes leave out the signature of a package, so they cannot be compared with a file. */
export const NUGET_LOCK: LockReader = {
  names: ['packages.lock.json'],
  recognizes: (path, text) =>
    /packages\.(.+\.)?lock\.json$/.test(path) || /"type"\s*:\s*"(Direct|Transitive)"/.test(text),
  read(path, text) {
    const frameworks = tableOf(asTable(jsonOf(text)), 'dependencies')
    if (frameworks === undefined) throw new LockProblem(NO_LOCK)
    const used = new Map<string, UsedVersion>()
    const projects = new Set<string>()
    for (const [name, value] of Object.values(frameworks).flatMap((each) =>
      Object.entries(asTable(each) ?? {}),
    )) {
      const entry = asTable(value)
      const version = normalVersion(textOf(entry, 'resolved') ?? '')
      if (textOf(entry, 'type') === 'Project') projects.add(name)
      else if (version === undefined) throw new LockProblem(`it has no version of ${JSON.stringify(name)}`)
      else used.set(`${name} ${version}`.toLowerCase(), { ecosystem: 'NuGet', name, version })
    }
    return { path, own: [], used: [...used.values()], leftOut: projects.size }
  },
}
