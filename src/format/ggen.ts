import { packageKey } from '../model/package-id.js'
import type { Format } from './format.js'

/** This registry's own format. `ggen-market` installs packages of every name. */
export const GGEN: Format = { nativeName: packageKey }
