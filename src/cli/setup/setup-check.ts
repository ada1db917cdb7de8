import type { ToolAnswer } from './ask-tool.js'
import { isSameAddress, type OtherSetting, type StaleLock } from './other-settings.js'

/** What the files, the variables and the tool itself say. */
export interface Evidence {
  readonly tool: string
  readonly registry: string
  /** Whether the files that `setup` changes have the address. */
  readonly isWritten: boolean
  readonly otherSettings: readonly OtherSetting[]
  readonly staleLocks: readonly StaleLock[]
  /** Further warnings. */
  readonly problems?: readonly string[] | undefined
  /** Absent if the tool was not asked. */
  readonly answer: ToolAnswer | undefined
}

export interface Verdict {
  /** `only`: the tool asks no other registry. `also`: it asks others too. `unknown`: it failed to answer. */
  readonly uses: 'only' | 'also' | 'not' | 'unknown'
  readonly askedTool: boolean
  readonly warnings: readonly string[]
}

/** Decides whether a tool uses the registry. The tool's own answer counts most, and the files say which setting causes it. */
export function verdictOf(evidence: Evidence): Verdict {
  const { tool, registry, answer, staleLocks } = evidence
  const named = answer !== undefined && 'registries' in answer ? answer.registries : undefined
  const failure = answer !== undefined && 'failure' in answer ? answer.failure : undefined
  const isUsed =
    named?.some((each) => isSameAddress(each, registry)) ??
    (evidence.isWritten && !evidence.otherSettings.some(({ effect }) => effect === 'wins'))
  const settings = evidence.otherSettings.filter(({ effect }) => effect !== 'wins' || !isUsed)
  const others = named?.filter((each) => !isSameAddress(each, registry)) ?? []
  const isMixed = others.length > 0 || settings.some(({ effect }) => effect === 'adds')
  const warnings = [
    ...(failure === undefined ? [] : [`${tool} could not be asked: ${failure}`]),
    ...(others.length === 0
      ? []
      : [`${tool} says that it ${isUsed ? 'also ' : ''}uses ${others.join(', ')}`]),
    ...settings.map((each) => warningAbout(tool, each)),
    ...staleLocks.map(({ path, command }) => `${path} was made with another registry. Renew it: ${command}`),
    ...(evidence.problems ?? []),
  ]
  const uses = !isUsed ? 'not' : failure !== undefined ? 'unknown' : isMixed ? 'also' : 'only'
  return { uses, askedTool: named !== undefined, warnings }
}

function warningAbout(tool: string, { place, name, effect }: OtherSetting): string {
  return {
    wins: `${name} in ${place} wins over this registry. Remove it`,
    adds: `${place} also has ${name}, so ${tool} may take a package with the name of yours from there. Remove it, and add an upstream to the registry instead`,
    scope: `${name} in ${place} sends that scope to another registry`,
    token: `${name} in ${place} wins over your token, and is none of this registry. Remove it before ${tool} sends it here`,
    publish: `${name} in ${place} lets ${tool} publish to another registry`,
  }[effect]
}

/** @param where such as `for @acme in /srv/web` */
export function headlineOf({ uses }: Verdict, tool: string, registry: string, where: string): string {
  return {
    only: `${tool} uses ${registry} ${where}`,
    also: `${tool} asks other registries beside ${registry} ${where}`,
    not: `${tool} does not yet use ${registry} ${where}`,
    unknown: `${tool} has the address ${registry} ${where}, but did not confirm it`,
  }[uses]
}
