import { LockProblem, NO_LOCK, tomlOf } from '../../../cli/audit/lock-reader.js'
import type { FormatCommands } from '../../../cli/format-commands.js'
import { PYPI_PUBLISHER } from './publish-distributions.js'
import { PYPI_TOOLS, uvWorkspaceMembers } from './pypi-files.js'
import { isPypiLock, PYPI_LOCK_NAMES, readPypiLock } from './pypi-lock.js'

export const PYPI_COMMANDS: FormatCommands = {
  publisher: PYPI_PUBLISHER,
  setup: {
    tools: ['pip', 'uv', 'poetry', 'pdm', 'twine'],
    sharing: ['uv', 'poetry', 'twine'],
    paths: ['/pypi', '/pypi/simple'],
    manifest: 'pyproject.toml',
    workspaceMembers: uvWorkspaceMembers,
    files: (place, tool) => PYPI_TOOLS[tool as keyof typeof PYPI_TOOLS](place),
  },
  locks: {
    names: PYPI_LOCK_NAMES,
    recognizes: (_, text) => isPypiLock(text),
    read(path, text) {
      const lock = readPypiLock(tomlOf(text))
      if (lock === undefined) throw new LockProblem(NO_LOCK)
      return { path, own: [], ...lock }
    },
  },
  source: {
    open: async (base, token) => (await import('./pypi-source.js')).openPypiSource(base, token),
    publicNames: [
      'pip',
      'setuptools',
      'wheel',
      'packaging',
      'requests',
      'urllib3',
      'idna',
      'certifi',
      'six',
      'numpy',
    ],
  },
}
