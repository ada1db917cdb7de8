import satisfiesLicenses from 'spdx-satisfies'
import { MarketplaceError } from '../model/error.js'
import { quietly } from '../model/quietly.js'
import { quoted } from '../model/quoted.js'
import { VAGUE_LICENSE } from './license-names.js'

/** Takes an SPDX identifier, or a family such as `BSD`: many packages say no more. @throws INVALID_ARGUMENT */
export function checkLicenseId(license: string, field: string): void {
  if (VAGUE_LICENSE.test(license) || quietly(() => satisfiesLicenses(license, [license]))) return
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field,
    message: `${quoted(license)} is not the identifier of a license`,
    help: 'use those of https://spdx.org/licenses, such as MIT or Apache-2.0; capital letters count',
  })
}
