// The two files that `setup go` edits, read as Go reads them.
import { insertLines } from '../../../cli/setup/file-setting.js'
import { hasNetrcEntry, NETRC } from '../../../cli/setup/netrc.js'
import type { FileFormat } from '../../../cli/setup/settings-file.js'

/**
 * The file of `go env -w`. A line counts only if it begins with `KEY=`, and the last one wins. A carriage return belongs to the value,
 * so the lines that are written have none.
 */
export const GO_ENV: FileFormat = {
  forbidsMark: true,
  otherEncodings: ['latin1'],
  read(text, [key]) {
    const line = text.split('\n').findLast((each) => each.startsWith(`${key}=`))
    return line?.slice(key.length + 1)
  },
  edit(text, { at: [key], value }) {
    const lines = text.split('\n')
    const at = lines.findLastIndex((each) => each.startsWith(`${key}=`))
    if (at >= 0) return lines.with(at, `${key}=${value}`).join('\n')
    const isOpen = text !== '' && !text.endsWith('\n')
    return `${text}${isOpen ? '\n' : ''}${key}=${value}\n`
  },
}

/** A `.netrc` that git and curl read too. An edit counts only if Go then finds the password. */
export const GO_NETRC: FileFormat = {
  ...NETRC,
  read(text, [host, login]) {
    const found = findLogin(text, host)
    return found?.login === login ? found?.password : undefined
  },
  edit(text, setting) {
    const [host, login] = setting.at
    const edited = NETRC.edit(text, setting)
    if (edited !== undefined && GO_NETRC.read(edited, setting.at) === setting.value) return edited
    if (hasNetrcEntry(text, host)) return undefined
    // Go does not read as far as the end of this file, but it always reads the first line.
    return insertLines(text, 0, [`machine ${host} login ${login} password ${setting.value}`])
  },
}

interface Login {
  readonly machine?: string
  readonly login?: string
  readonly password?: string
}

/** Go reads each line as pairs of words. It knows neither comments nor quotes, and only a line without any character ends a macro. */
function findLogin(text: string, host: string): Login | undefined {
  let entry: Login = {}
  let isInMacro = false
  for (const line of text.split('\n')) {
    if (isInMacro) {
      isInMacro = line !== ''
      continue
    }
    for (const [, keyword, value] of line.matchAll(/(\S+)(?:\s+(\S+))?/g)) {
      if (value === undefined && keyword === 'default') return undefined
      if (value === undefined) continue
      if (keyword === 'macdef') isInMacro = true
      if (keyword === 'machine') entry = { machine: value }
      if (keyword === 'login' || keyword === 'password') entry = { ...entry, [keyword]: value }
      if (entry.machine === host && entry.login !== undefined && entry.password !== undefined) return entry
    }
  }
  return undefined
}
