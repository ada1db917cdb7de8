import type { ListOptions, Page, Reflected } from '../../interface/answer.js'
import { textOrAbsent } from '../../wire/message.js'
import { readDemandToMessage } from '../../wire/request-options.js'

/** Returns the fields that every request for a list has. */
export function listToMessage({ pageSize = 0, pageToken = '', ...demand }: ListOptions) {
  return { pageSize, pageToken, ...readDemandToMessage(demand) }
}

export function pageOf<Entry>(answer: Reflected & { nextPageToken: string }, entries: Entry[]): Page<Entry> {
  return { entries, nextPageToken: textOrAbsent(answer.nextPageToken), ...reflected(answer) }
}

/** Returns the index and the history of an answer, without its other fields. */
export function reflected(answer: Reflected): Reflected {
  return { index: answer.index, historyId: answer.historyId }
}
