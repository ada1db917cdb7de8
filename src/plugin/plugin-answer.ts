import { isTable, type Table } from '../model/table.js'
import type { HookName, HookTypes } from './plugin.js'

type Answers = { readonly [Name in HookName]: HookTypes[Name]['answer'] }

/** Texts of plugins are cut to this length. */
const TEXT_LENGTH_MAX = 1_000

/**
 * Checks what a plugin answered, and returns it without other fields. Plugins in this process may be plain JavaScript, so their answers are
 * checked too.
 * @throws Error that says what is wrong, as the end of a sentence
 */
export function checkAnswer<Name extends HookName>(
  hook: Name,
  answer: unknown,
  input: HookTypes[Name]['input'],
): Answers[Name] {
  return CHECKS[hook](answer, input as never)
}

const CHECKS: {
  readonly [Name in HookName]: (answer: unknown, input: HookTypes[Name]['input']) => Answers[Name]
} = {
  beforePublish(answer) {
    const { allowed, message, help } = tableOf(answer)
    if (allowed === true) return { allowed }
    if (allowed !== false) throw wrong('allowed', 'is neither true nor false')
    if (typeof message !== 'string' || message.trim() === '')
      throw wrong('message', 'is missing: the publisher must know why')
    return { allowed, message: cut(message), ...optionalText({ help }) }
  },

  afterPublish() {
    return undefined
  },

  beforeResolve(answer, { packages }) {
    const { remove } = tableOf(answer)
    if (!Array.isArray(remove)) throw wrong('remove', 'is not a list')
    const known = new Map(
      packages.map(({ name, versions }) => [name, new Set(versions.map(({ version }) => version))]),
    )
    return {
      remove: remove.map((each) => {
        const { name, version } = tableOf(each)
        if (typeof name === 'string' && typeof version === 'string' && known.get(name)?.has(version))
          return { name, version }
        throw wrong(
          'remove',
          `names ${cut(String(name))}@${cut(String(version))}, which is not among the candidates`,
        )
      }),
    }
  },

  score(answer) {
    const { score, advice } = tableOf(answer)
    if (typeof score !== 'number' || !(score >= 0 && score <= 1))
      throw wrong('score', 'is not a number from 0 to 1')
    return { score, ...optionalText({ advice }) }
  },

  readManifest(answer) {
    const { manifest } = tableOf(answer)
    if (manifest === undefined)
      throw wrong('manifest', 'is missing: use null for a file that the plugin does not know')
    return { manifest: manifest === null ? null : tableOf(manifest) }
  },
}

function tableOf(value: unknown): Table {
  if (isTable(value)) return value
  throw new Error('its answer is not a JSON object')
}

function optionalText<Name extends string>(
  field: Record<Name, unknown>,
): { readonly [Each in Name]?: string } {
  const [[name, value]] = Object.entries(field) as [[Name, unknown]]
  if (value === undefined || value === null || value === '') return {}
  if (typeof value !== 'string') throw wrong(name, 'is not text')
  return { [name]: cut(value) } as { readonly [Each in Name]?: string }
}

function cut(text: string): string {
  return text.slice(0, TEXT_LENGTH_MAX)
}

function wrong(field: string, why: string): Error {
  return new Error(`${field} in its answer ${why}`)
}
