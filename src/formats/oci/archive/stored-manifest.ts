import { unlessRefused } from '../../../model/error.js'
import { LIMITS } from '../../../model/limit.js'
import { type Annotations, type ParsedManifest, parseManifest } from './image-manifest.js'

// Stored manifests are valid JSON. Those that an earlier release has accepted can have any number of values.

/** Returns the annotations of a stored manifest, or none if they exceed the limits of a list. */
export function listedAnnotations(manifest: Uint8Array): Annotations {
  const annotations: Annotations = JSON.parse(new TextDecoder().decode(manifest)).annotations ?? {}
  if (Object.keys(annotations).length > LIMITS.listedAnnotationsMax) return {}
  return Buffer.byteLength(JSON.stringify(annotations)) > LIMITS.listedAnnotationsBytesMax ? {} : annotations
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
