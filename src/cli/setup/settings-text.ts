// How the settings files of other tools are saved. An edit keeps the encoding of its file.
import { markedEncoding, utf8Text } from '../../model/file-text.js'
import { quietly } from '../../model/quietly.js'

/** `latin1` stands for every encoding in which ASCII has its usual bytes. Each byte is read as one character, so none changes. */
export type SettingsEncoding = 'utf-8' | 'utf-16le' | 'utf-16be' | 'latin1'

export interface SettingsText {
  /** With its byte order mark, if it has one. */
  readonly text: string
  readonly encoding: SettingsEncoding
}

/** Returns undefined for bytes that are no text. */
export function decodeSettings(bytes: Buffer): SettingsText | undefined {
  const encoding = markedEncoding(bytes)
  if (encoding !== undefined) {
    const text = quietly(() => new TextDecoder(encoding, { fatal: true, ignoreBOM: true }).decode(bytes))
    return text === undefined ? undefined : { text, encoding }
  }
  if (bytes.includes(0)) return undefined
  const text = utf8Text(bytes)
  return text === undefined
    ? { text: bytes.toString('latin1'), encoding: 'latin1' }
    : { text, encoding: 'utf-8' }
}

export function encodeSettings({ text, encoding }: SettingsText): Buffer {
  return encoding === 'utf-16be' ? Buffer.from(text, 'utf16le').swap16() : Buffer.from(text, encoding)
}
