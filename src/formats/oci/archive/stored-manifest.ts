import { unlessRefused } from '../../../model/error.js'
import { exceededJsonLimit } from '../../../model/json-limits.js'
import { LIMITS } from '../../../model/limit.js'
import { type Annotations, type ParsedManifest, parseManifest } from './image-manifest.js'

// Stored manifests are valid JSON. Those that an earlier release has accepted can have any number of values.

/** The specification defines eight fields. */
const FIELDS_MAX = 64
const [QUOTE, BACKSLASH, COLON, COMMA, OPEN_OBJECT, CLOSE_OBJECT, OPEN_LIST, CLOSE_LIST] =
  new TextEncoder().encode('"\\:,{}[]')
const decoder = new TextDecoder()

/** Returns the annotations of a stored manifest without parsing the rest, or none if they exceed the limits of a list. */
export function listedAnnotations(manifest: Uint8Array): Annotations {
  const text = fieldText(manifest, 'annotations')
  if (text === undefined || text.length > LIMITS.listedAnnotationsBytesMax) return {}
  // The object itself counts as a value.
  const limits = { depthMax: 1, valuesMax: LIMITS.listedAnnotationsMax + 1 }
  if (exceededJsonLimit(text, limits) !== undefined) return {}
  return JSON.parse(decoder.decode(text)) ?? {}
}

/** What people see of a manifest. */
export interface ManifestContents
  extends Pick<ParsedManifest, 'artifactType' | 'config' | 'layers' | 'manifests' | 'annotations'> {
  /** Set if the manifest has too many values to be parsed. The other fields are empty then. */
  readonly isOmitted?: true
}

/** Parses a stored manifest for display. */
export function manifestContents(manifest: Uint8Array): ManifestContents {
  const parsed = unlessRefused(() => parseManifest(manifest))
  return (
    parsed ?? {
      artifactType: undefined,
      config: undefined,
      layers: [],
      manifests: [],
      annotations: {},
      isOmitted: true,
    }
  )
}

/** Returns the JSON of a field of the outermost object. As in `JSON.parse`, the last field of that name counts. */
function fieldText(json: Uint8Array, name: string): Uint8Array | undefined {
  let found: Uint8Array | undefined
  let depth = 0
  let fields = 0
  let isWanted = false
  /** Where the current key or value begins. */
  let start = 0
  for (let at = 0; at < json.length; at++) {
    const byte = json[at]
    if (byte === QUOTE) {
      at++
      while (at < json.length && json[at] !== QUOTE) at += json[at] === BACKSLASH ? 2 : 1
    } else if (byte === OPEN_OBJECT || byte === OPEN_LIST) {
      if (++depth === 1) start = at + 1
    } else if (depth > 1) {
      if (byte === CLOSE_OBJECT || byte === CLOSE_LIST) depth--
    } else if (byte === COLON) {
      if (++fields > FIELDS_MAX) return undefined
      isWanted = JSON.parse(decoder.decode(json.subarray(start, at))) === name
      start = at + 1
    } else if (byte === COMMA || byte === CLOSE_OBJECT) {
      if (isWanted) found = json.subarray(start, at)
      start = at + 1
    }
  }
  return found
}
