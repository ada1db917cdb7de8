import { quietly } from '../../../model/quietly.js'
import { isTable } from '../../../model/table.js'

/** Longer lists are cut. */
const ENTRIES_MAX = 128

/** How an image runs, and how it was built. Whoever pushed it chose these texts. Its variables are left out, because they often hold secrets. */
export interface ImageConfig {
  readonly entrypoint: readonly string[]
  readonly command: readonly string[]
  readonly user: string
  readonly ports: readonly string[]
  readonly labels: readonly (readonly [name: string, value: string])[]
  readonly steps: readonly string[]
}

/** No content is refused. */
export function readImageConfig(bytes: Uint8Array): ImageConfig {
  const tableOf = (value: unknown) => (isTable(value) ? value : {})
  const textsOf = (value: unknown) =>
    (Array.isArray(value) ? value : []).filter((each) => typeof each === 'string').slice(0, ENTRIES_MAX)
  const { config, history } = tableOf(quietly(() => JSON.parse(new TextDecoder().decode(bytes))))
  const { Entrypoint, Cmd, User, ExposedPorts, Labels } = tableOf(config)
  const labels = Object.entries(tableOf(Labels)).slice(0, ENTRIES_MAX)
  return {
    entrypoint: textsOf(Entrypoint),
    command: textsOf(Cmd),
    user: typeof User === 'string' ? User : '',
    ports: textsOf(Object.keys(tableOf(ExposedPorts))),
    labels: labels.flatMap(([name, value]) => (typeof value === 'string' ? [[name, value] as const] : [])),
    steps: textsOf(Array.isArray(history) && history.map((step) => tableOf(step).created_by)),
  }
}
