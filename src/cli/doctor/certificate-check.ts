import { X509Certificate } from 'node:crypto'
import type { NodeState } from '../../client/cluster/cluster-status.js'
import type { ServerConfig } from '../../config/server-config.js'
import { MarketplaceError } from '../../model/error.js'
import { certificateTrouble, readCertificate } from '../../server/certificate-files.js'
import { dayOf } from '../cluster/certificate-time.js'
import { type Finding, ok, problem, warning } from './finding.js'

/** Checks the certificate in the settings of a node: whether the node can use it, and for how long. */
export async function checkOwnCertificate({ tls }: ServerConfig, nowMs: number): Promise<readonly Finding[]> {
  if (tls.files === undefined) return []
  try {
    const { validFrom, validTo, subjectAltName } = new X509Certificate(
      (await readCertificate(tls.files)).cert,
    )
    const { certificate } = tls.files
    const times = { fromMs: Date.parse(validFrom), untilMs: Date.parse(validTo) }
    const found = certificateTrouble(`the certificate ${certificate}`, times, nowMs)
    if (found === undefined)
      return [
        ok('certificate', `${certificate}, until ${dayOf(new Date(times.untilMs))}, for ${subjectAltName}`),
      ]
    const make = found.isValid ? warning : problem
    return [make('certificate', found.message, found.help)]
  } catch (error) {
    if (!(error instanceof MarketplaceError)) throw error
    return [problem('certificate', error.message, error.help)]
  }
}

/** Checks the certificates that the members show to their clients. @param authority file that should have signed them, or `system` */
export async function checkShownCertificates(
  nodes: readonly NodeState[],
  authority: string | undefined,
  nowMs: number,
): Promise<readonly Finding[]> {
  const { readShownCertificate } = await import('../../client/transport/shown-certificate.js')
  const check = async ({ id, address, clients }: NodeState): Promise<readonly Finding[]> => {
    // The member reports its connections only if they can be encrypted.
    if (address === undefined || clients === undefined) return []
    try {
      const shown = await readShownCertificate(address, authority)
      const found = certificateTrouble(`the certificate of ${id}`, shown, nowMs)
      if (found !== undefined)
        return [(found.isValid ? warning : problem)('certificate', found.message, found.help, id)]
      if (!shown.isForAddress)
        return [
          problem(
            'certificate',
            `the certificate of ${id} is for other names than its address ${address}: ${shown.names}`,
            'make a certificate for this address: `ggen-market cluster certificates`',
            id,
          ),
        ]
      if (shown.isTrusted === false)
        return [
          problem(
            'certificate',
            `the certificate of ${id} was not signed by the CA in ${authority}`,
            'use the certificate of the CA that signed it, or replace the certificate',
            id,
          ),
        ]
      return [ok('certificate', `that of ${id} is valid until ${dayOf(new Date(shown.untilMs))}`, id)]
    } catch (error) {
      const why = error instanceof Error ? error.message : String(error)
      return [
        warning(
          'certificate',
          `${id} showed none at ${address}: ${why}`,
          'check from a machine that reaches this address',
          id,
        ),
      ]
    }
  }
  return (await Promise.all(nodes.filter(({ reachable }) => reachable).map(check))).flat()
}
