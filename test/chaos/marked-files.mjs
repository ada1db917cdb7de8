// Archives and readmes with a random marker, and a search for markers in a folder.
import { createHash } from 'node:crypto'
import { readdirSync, readFileSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { gunzipSync, gzipSync } from 'node:zlib'
import { packageArchive } from './package-archive.mjs'

/** One lower-case word without hex digits: a search index keeps it as it is, and no hash looks like it. */
const LETTERS = 'ghijklmnopqrstuvwxyz'
const MARKER_LENGTH = 24
const WORDS = new RegExp(`[g-z]{${MARKER_LENGTH},}`, 'g')
/** An archive repeats its marker so often, so that a search also finds a part of it. */
const MARKER_EVERY_BYTES = 1_024

function newMarker(random) {
  return Array.from({ length: MARKER_LENGTH }, () => random.pick(LETTERS)).join('')
}

function marked(marker, bytes) {
  return { marker, bytes, sizeBytes: bytes.length, sha256: createHash('sha256').update(bytes).digest('hex') }
}

export function markedReadme(random) {
  const marker = newMarker(random)
  return marked(marker, Buffer.from(`# Setup\n\nThe password is ${marker}.\n`))
}

/** Its gzip stream is not compressed. `metadata` is for its publish. */
export async function markedArchive(id, random, sizeBytes) {
  const marker = newMarker(random)
  const payload = Buffer.from(random.bytes(MARKER_EVERY_BYTES + sizeBytes))
  for (let at = 0; at < payload.length; at += MARKER_EVERY_BYTES) payload.write(` ${marker} `, at)
  const { metadata, bytes } = await packageArchive(id, payload)
  return { ...marked(marker, gzipSync(gunzipSync(bytes), { level: 0 })), metadata }
}

/** Reads every file below a folder. @returns for each of the marked files that it finds, the paths that have its marker */
export function findMarked(folder, files) {
  const found = new Map()
  for (const path of readdirSync(folder, { recursive: true })) {
    const words = [...new Set(textOf(join(folder, path)).match(WORDS))].join(' ')
    for (const file of files)
      if (words.includes(file.marker)) found.set(file, [...(found.get(file) ?? []), path])
  }
  return found
}

function textOf(path) {
  try {
    return statSync(path).isFile() ? readFileSync(path, 'latin1') : ''
  } catch (error) {
    // The node is running.
    if (error.code === 'ENOENT') return ''
    throw error
  }
}
