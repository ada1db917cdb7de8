import {
  type Advisory,
  type AdvisoryImport,
  type AdvisoryText,
  type AffectedVersions,
  ECOSYSTEM_RULES,
  ECOSYSTEMS,
  type Ecosystem,
  type EcosystemPackage,
  ecosystemsAt,
  type PackageAdvisory,
  SEVERITIES,
} from './advisory.js'
import { DecodeError, Decoder, Encoder } from './codec.js'
import { DISTRIBUTIONS, isDistribution } from './distribution.js'
import { LIMITS } from './limit.js'

const BATCH_VERSION = 1
/** Formats have the codes below it, so that a new format moves no distribution. */
const FIRST_DISTRIBUTION_CODE = 128

/** Advisories that are imported together, and the ecosystems that are complete with them. */
export interface AdvisoryBatch {
  readonly imports: readonly AdvisoryImport[]
  readonly advisories: readonly Advisory[]
}

export function encodeAdvisory(advisory: Advisory): Uint8Array {
  const out = new Encoder()
  writeText(out, advisory)
  out.list(advisory.affected, (each) => {
    writePackage(out, each)
    writeAffected(out, each)
  })
  return out.finish()
}

/** @param advisories as {@link encodeAdvisory} returns them */
export function encodeBatch(
  imports: readonly AdvisoryImport[],
  advisories: readonly Uint8Array[],
): Uint8Array {
  const out = new Encoder(64 * 1024).byte(BATCH_VERSION)
  out.list(imports, ({ ecosystem, advisories, newestMs }) =>
    out.byte(codeOf(ecosystem)).uint(advisories).uint(newestMs),
  )
  out.list(advisories, (each) => out.raw(each))
  return out.finish()
}

/** @throws DecodeError, also for values that no client may send, and for ecosystems that the cluster version does not have */
export function decodeBatch(bytes: Uint8Array, clusterVersion: number): AdvisoryBatch {
  const known = ecosystemsAt(clusterVersion)
  const input = new Decoder(bytes)
  const version = input.byte()
  if (version !== BATCH_VERSION) throw new DecodeError(`format ${version} is not known`)
  const batch = {
    imports: input.list(() => ({
      ecosystem: readEcosystem(input, known),
      advisories: input.uint(),
      newestMs: input.uint(),
    })),
    advisories: input.list(() => {
      const start = input.offset
      const text = readText(input)
      const affected = input.list(() => {
        const of = readPackage(input, known)
        return { ...of, ...readAffected(input, of.ecosystem) }
      })
      const sizeBytes = input.offset - start
      if (text.id === '' || text.id.length > LIMITS.advisoryIdLengthMax)
        throw new DecodeError(`the id of an advisory has ${text.id.length} characters`)
      if (sizeBytes > LIMITS.advisoryBytesMax) throw new DecodeError(`an advisory has ${sizeBytes} bytes`)
      return { ...text, affected }
    }),
  }
  input.end()
  return batch
}

export function writePackage(out: Encoder, { ecosystem, name }: EcosystemPackage): void {
  out.byte(codeOf(ecosystem)).text(name)
}

export function readPackage(input: Decoder, known: readonly Ecosystem[] = ECOSYSTEMS): EcosystemPackage {
  const ecosystem = readEcosystem(input, known)
  const name = input.text()
  if (name === '' || name.length > LIMITS.advisoryNameLengthMax)
    throw new DecodeError(`the name of a package has ${name.length} characters`)
  return { ecosystem, name: ECOSYSTEM_RULES[ecosystem].storedName(name) }
}

export function writePackageAdvisory(out: Encoder, advisory: PackageAdvisory): void {
  writeText(out, advisory)
  writeAffected(out, advisory)
}

export function readPackageAdvisory(input: Decoder, of: Ecosystem): PackageAdvisory {
  return { ...readText(input), ...readAffected(input, of) }
}

export function writeText(out: Encoder, advisory: AdvisoryText): void {
  const { id, modifiedMs, aliases, summary, severity, url, cwes } = advisory
  out.text(id).uint(modifiedMs)
  out.list(aliases, (each) => out.text(each))
  out.text(summary).byte(SEVERITIES.indexOf(severity)).text(url)
  out.list(cwes, (each) => out.text(each))
}

export function readText(input: Decoder): AdvisoryText {
  return {
    id: input.text(),
    modifiedMs: input.uint(),
    aliases: input.list(() => input.text()),
    summary: input.text(),
    severity: oneOf(SEVERITIES, input),
    url: input.text(),
    cwes: input.list(() => input.text()),
  }
}

export function writeAffected(out: Encoder, { ranges, versions }: AffectedVersions): void {
  const version = (text: string) => out.text(text)
  out.list(ranges, ({ from, before, through }) =>
    out.optional(from, version).optional(before, version).optional(through, version),
  )
  out.list(versions, version)
}

export function readAffected(input: Decoder, of: Ecosystem): AffectedVersions {
  const version = () => {
    const text = input.text()
    if (ECOSYSTEM_RULES[of].comparing(text) === undefined)
      throw new DecodeError(`a version before ${input.offset} is not one of ${of}`)
    return text
  }
  return {
    ranges: input.list(() => ({
      from: input.optional(version),
      before: input.optional(version),
      through: input.optional(version),
    })),
    versions: input.list(version),
  }
}

function codeOf(ecosystem: Ecosystem): number {
  if (isDistribution(ecosystem)) return FIRST_DISTRIBUTION_CODE + DISTRIBUTIONS.indexOf(ecosystem)
  return ECOSYSTEMS.indexOf(ecosystem)
}

function readEcosystem(input: Decoder, known: readonly Ecosystem[]): Ecosystem {
  const code = input.byte()
  const found = known.find((each) => codeOf(each) === code)
  if (found === undefined) throw new DecodeError(`there is no choice ${code} before ${input.offset}`)
  return found
}

function oneOf<T>(choices: readonly T[], input: Decoder): T {
  const position = input.byte()
  const found = choices[position]
  if (found === undefined) throw new DecodeError(`there is no choice ${position} before ${input.offset}`)
  return found
}
