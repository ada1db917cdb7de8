import { defineReaders } from '../../../runtime/content/content-reader.js'
import { readImageConfig } from './image-config.js'
import { detailsOf } from './image-details.js'
import { parseManifest } from './image-manifest.js'
import { readCatalogPage, readReferrerPage, readTagPage } from './list-page.js'
import { readManifestRole } from './manifest-role.js'
import { showsImage } from './runnable-image.js'
import { listedAnnotations, manifestContents } from './stored-manifest.js'

/** The readers of the manifests, configs and lists of images. Nodes and gateways call them only through their pool. */
export const IMAGE_READERS = defineReaders(
  {
    parseManifest,
    manifestContents,
    listedAnnotations,
    readManifestRole,
    detailsOf,
    readImageConfig,
    showsImage,
    readTagPage,
    readReferrerPage,
    readCatalogPage,
  },
  { isLinear: true },
)
