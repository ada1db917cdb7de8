// Certificates for the nodes of a test, made by the command that users have. With TLS=1 in the environment, all nodes require
// encryption, and all clients use it.
import { execFileSync } from 'node:child_process'
import { chmodSync, chownSync, mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { MarketplaceBuilder } from '../../dist/compose/marketplace-builder.js'
import { admin } from './identity.mjs'

const program = join(dirname(dirname(dirname(fileURLToPath(import.meta.url)))), 'dist/cli/main.js')
/** Where containers find the certificates. */
export const CONTAINER_FOLDER = '/certificates'

export const encryption = process.env.TLS === '1' ? makeCertificates() : undefined

/** @returns folder, authority (its file and its PEM), and the settings of a node that has the folder under `place` */
export function makeCertificates() {
  const folder = mkdtempSync(join(tmpdir(), 'ggen-market-certificates-'))
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }))
  execFileSync(process.execPath, [program, 'cluster', 'certificates', folder], { stdio: 'ignore' })
  const authorityFile = join(folder, 'ca.pem')
  return {
    folder,
    authorityFile,
    authority: readFileSync(authorityFile),
    settings: (mode, place = folder) => ({
      GGEN_MARKET_TLS_MODE: mode,
      GGEN_MARKET_TLS_CERTIFICATE: `${place}/localhost.pem`,
      GGEN_MARKET_TLS_KEY: `${place}/localhost-key.pem`,
      GGEN_MARKET_TLS_CA: `${place}/ca.pem`,
    }),
    /** Lets the user of a container read the key. */
    giveTo: (user) => {
      chmodSync(folder, 0o755)
      chownSync(join(folder, 'localhost-key.pem'), user, user)
    },
  }
}

/** A builder of clients that use encryption if the nodes do, and say who they are if the registry asks. */
export function newBuilder(authority = encryption?.authority, identity = admin) {
  const builder = new MarketplaceBuilder()
  if (identity !== undefined) builder.withIdentity(identity)
  return authority === undefined ? builder : builder.withTls(authority)
}
