import type { Format } from '../../../model/format.js'
import { packageKey } from '../../../model/package-id.js'

/** This registry's own format. `ggen-market` installs packages of every name. */
export const GGEN: Format = { nativeName: packageKey }
