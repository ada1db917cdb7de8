import { parseWitnessKey } from '../trust/transparency/cosignature.js'
import { orRefusal, Refusal, type Setting, show } from './setting.js'

/** Somebody outside the cluster who is asked to sign the transparency log. */
export interface WitnessConfig {
  /** Without a slash at the end. */
  readonly url: string
  /** Its verifier key. */
  readonly key: string
  /** Whether the address may be in a private network, and use plain HTTP. */
  readonly private: boolean
}

const WITNESSES_MAX = 16
const FORM =
  'use { url = "https://…", key = "NAME+ID+KEY" }, as the witness publishes them; as a variable, URL KEY, several separated by semicolons'

/**
 * Outside witnesses. In a file this is a list of tables `{ url, key }`, as a variable `URL KEY`, joined by `;`. With `private = true`, or
 * the word `private` at the end, the address may be in a private network.
 */
export const witnessesSetting: Setting<readonly WitnessConfig[]> = {
  help: 'outside witnesses that are asked to sign the transparency log, the same list on all members; as a variable, each is URL KEY, or URL KEY private for an address in a private network',
  default: [],
  parse: (given) => {
    const list = typeof given === 'string' ? given.split(';').filter((part) => part.trim() !== '') : given
    if (!Array.isArray(list)) throw new Refusal(`is ${show(given)}`, FORM)
    if (list.length > WITNESSES_MAX)
      throw new Refusal(`has ${list.length} witnesses`, `use at most ${WITNESSES_MAX}`)
    const witnesses = list.map((entry) => toWitness(typeof entry === 'string' ? partsOf(entry) : entry))
    const names = witnesses.map(({ key }) => parseWitnessKey(key).name)
    const twin = names.find((name, at) => names.indexOf(name) !== at)
    if (twin !== undefined) throw new Refusal(`has ${twin} twice`, 'name each witness once')
    return witnesses
  },
}

function partsOf(entry: string): unknown {
  const [url, key, word, ...rest] = entry.trim().split(/\s+/)
  if (key === undefined || rest.length > 0 || (word !== undefined && word !== 'private'))
    throw new Refusal(`has the witness ${show(entry)}`, FORM)
  return { url, key, private: word === 'private' }
}

function toWitness(entry: unknown): WitnessConfig {
  const { url, key, private: mayBePrivate = false, ...rest } = Object(entry) as Record<string, unknown>
  const isWhole = typeof url === 'string' && typeof key === 'string' && typeof mayBePrivate === 'boolean'
  if (!isWhole || Object.keys(rest).length > 0) throw new Refusal(`has the witness ${show(entry)}`, FORM)
  return { url: toUrl(url, mayBePrivate), key: toKey(key), private: mayBePrivate }
}

function toKey(text: string): string {
  const wrong = (message: string) => `has a wrong key: ${message}`
  orRefusal(() => parseWitnessKey(text), wrong)
  return text.trim()
}

function toUrl(text: string, mayBePrivate: boolean): string {
  const url = URL.canParse(text) ? new URL(text) : undefined
  const isPlain = url !== undefined && url.search === '' && url.hash === '' && url.username === ''
  if (!isPlain || !/^https?:$/.test(url.protocol))
    throw new Refusal(`has the address ${show(text)}`, 'use one such as https://witness.example.org')
  if (url.protocol === 'http:' && !mayBePrivate)
    throw new Refusal(
      `has the address ${show(text)}, which does not encrypt`,
      'use https. For a witness in a private network, add private = true',
    )
  return url.href.replace(/\/+$/, '')
}
