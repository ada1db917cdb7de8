import type { RegisterCommand } from '../../model/command.js'
import type { ApplyContext } from '../apply-context.js'
import { type CommandResult, type RefusedResult, refused } from '../command-result.js'
import { keys } from '../key-layout.js'
import { encodeNumber, readNumber } from '../meta.js'
import type { StateReader, StateWriter } from '../stored-value.js'

/** Log index of the newest change to what evaluates publishes. 0 if nothing ever did. */
export function readRulesIndex(reader: StateReader): number {
  return readNumber(reader, keys.rulesIndex()) ?? 0
}

/** Notes that publishes which were evaluated before this entry must be evaluated again. */
export function noteRuleChange(writer: StateWriter, index: number): void {
  writer.put(keys.rulesIndex(), encodeNumber(index))
}

/**
 * Refuses a version that was evaluated by other rules than those in force. Members never evaluate a version themselves while they apply it: the node
 * that proposed it does so, and it does so again after this refusal.
 */
export function checkRulesIndex(
  { writer }: Pick<ApplyContext, 'writer'>,
  { rulesIndex: judgedBy = 0 }: RegisterCommand,
): RefusedResult | undefined {
  const rulesIndex = readRulesIndex(writer)
  if (judgedBy === rulesIndex) return undefined
  return refused({
    reason: 'RULES_CHANGED',
    message: `the version was judged by the rules of log index ${judgedBy}, and those of ${rulesIndex} are in force`,
    help: 'send it again',
  })
}

/** Whether the rules changed meanwhile. Such a refusal is not remembered, because the node evaluates the version again. */
export function isAboutRules(result: CommandResult): boolean {
  return result.type === 'refused' && result.reason === 'RULES_CHANGED'
}
