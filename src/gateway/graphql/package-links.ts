import { undefinedOn } from '../../model/error.js'
import type { PackageRef } from '../../model/package-id.js'
import {
  cargoShape,
  formatVersionSummary,
  npmShape,
  type packageShape,
  versionSummaryShape,
} from '../rest/package-shape.js'
import type { ValueOf } from '../rest/schema.js'
import { FIELD_COSTS } from './query-limits.js'
import { packageOf, readingField, versionOf } from './reading-field.js'
import { packageReading, readmeReading, restReading } from './registry-readings.js'
import type { RequestReads } from './request-reads.js'
import type { Field, Fields, ShapeTypes, Shown } from './shape-types.js'

/** Fields that lead from packages and versions to others, by the type that has them. */
export function packageLinks(types: ShapeTypes): Readonly<Record<string, Fields>> {
  const ofPackage = (operation: string) => readingField(types, restReading(operation), { pathOf: packageOf })
  const latest = latestField(types)
  const named = namedField(types)
  const whole = {
    ...readingField(types, packageReading, { pathOf: packageOf }),
    description: 'The package itself.',
  }
  const version = {
    ...readingField(types, restReading('getVersion'), { pathOf: versionOf }),
    description: 'Everything about the version.',
  }
  return {
    Package: {
      latest,
      versions: ofPackage('listVersions'),
      dependents: ofPackage('listDependents'),
      ownership: ofPackage('listOwners'),
      stats: ofPackage('getPackageStats'),
      quality: ofPackage('getQuality'),
    },
    PackageSummary: { latest, details: whole },
    VersionSummary: { package: whole, details: version },
    Version: {
      package: whole,
      readme: readingField(types, readmeReading, { pathOf: versionOf }),
      npm: factsField(types, 'npm', npmShape),
      cargo: factsField(types, 'cargo', cargoShape),
    },
    Dependency: { package: named },
    PackageRef: { package: named },
  }
}

function readPackage(source: Shown, reads: RequestReads) {
  return reads.read(packageReading, packageOf(source), {}) as Promise<ValueOf<typeof packageShape>>
}

function latestField(types: ShapeTypes): Field {
  return {
    type: types.output(versionSummaryShape.json),
    description: 'The highest version that is not yanked. Null if all are.',
    extensions: { complexity: FIELD_COSTS.entry },
    async resolve(source, _given, reads) {
      const found = await reads.latest(packageOf(source) as unknown as PackageRef)
      return found && formatVersionSummary(found)
    },
  }
}

/** A package that another one names. It may be in another registry. */
function namedField(types: ShapeTypes): Field {
  return {
    ...readingField(types, packageReading, { pathOf: packageOf }),
    description: 'The package with this name. Null if this registry does not have it.',
    async resolve(source, _given, reads) {
      return (await readPackage(source, reads).catch(undefinedOn('PACKAGE_NOT_FOUND'))) ?? null
    },
  }
}

/** What a package manager reads of a version. REST has it in the list of all versions. */
function factsField(
  types: ShapeTypes,
  manager: 'npm' | 'cargo',
  { json }: typeof npmShape | typeof cargoShape,
): Field {
  return {
    type: types.output(json),
    description: `${json.description} Null if ${manager} cannot use it.`,
    extensions: { complexity: FIELD_COSTS.call },
    async resolve(source, _given, reads) {
      const { versions } = await readPackage(source, reads)
      return versions.find(({ version }) => version === versionOf(source).version)?.[manager]
    },
  }
}
