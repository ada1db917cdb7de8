import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { MarketplaceError } from '../../model/error.js'

/** Longest time for one image. */
const SCAN_MS = 30 * 60_000
const ERROR_LENGTH_MAX = 500

type Environment = Readonly<Record<string, string | undefined>>

/** The programs that make SBOMs, in the order in which they are looked for. Each writes CycloneDX for an OCI layout. */
const SCANNERS = {
  syft: (layout: string, sbom: string) => ['scan', `oci-dir:${layout}`, '--output', `cyclonedx-json=${sbom}`],
  trivy: (layout: string, sbom: string) => [
    'image',
    '--input',
    layout,
    '--format',
    'cyclonedx',
    '--output',
    sbom,
    '--offline-scan',
    '--cache-backend',
    'memory',
  ],
} as const

export type Scanner = keyof typeof SCANNERS
export const SCANNER_NAMES = Object.keys(SCANNERS) as Scanner[]

/** Neither program asks for its own updates, and syft lists no single files. The user's variables win. */
const DEFAULT_VARIABLES = {
  SYFT_CHECK_FOR_APP_UPDATE: 'false',
  SYFT_FILE_METADATA_SELECTION: 'none',
  TRIVY_SKIP_VERSION_CHECK: 'true',
  TRIVY_DISABLE_TELEMETRY: 'true',
}

/** Returns the first of these programs that runs. @throws CONFIG_INVALID */
export async function findScanner(names: readonly Scanner[], env: Environment): Promise<Scanner> {
  for (const name of names) if ((await run(name, ['--version'], env)) === undefined) return name
  throw new MarketplaceError({
    reason: 'CONFIG_INVALID',
    field: '--scanner',
    message: `the scan needs the program ${names.join(' or ')}, and the PATH has none that runs`,
    help: 'install one, for example from https://github.com/anchore/syft/releases',
  })
}

/** Makes the SBOM of the layout in a folder, and returns its path. @throws FILE_INVALID */
export async function makeSbom(
  scanner: Scanner,
  folder: string,
  layout: string,
  env: Environment,
): Promise<string> {
  const sbom = join(folder, 'sbom.json')
  // What a killed scanner has unpacked goes with the folder.
  const failure = await run(scanner, SCANNERS[scanner](layout, sbom), { ...env, TMPDIR: folder })
  if (failure === undefined) return sbom
  throw new MarketplaceError({
    reason: 'FILE_INVALID',
    message: `${scanner} failed: ${failure}`,
    help: 'try the other scanner with --scanner',
  })
}

/** Returns why the program failed, if it did. It reads what anybody may have pushed, so it gets no secret of this registry. */
async function run(program: string, args: readonly string[], env: Environment): Promise<string | undefined> {
  const passed = Object.entries(env).filter(([name]) => !name.startsWith('GGEN_MARKET_'))
  const child = spawn(program, args, {
    env: { ...DEFAULT_VARIABLES, ...Object.fromEntries(passed) },
    stdio: ['ignore', 'ignore', 'pipe'],
    timeout: SCAN_MS,
    killSignal: 'SIGKILL',
  })
  let said = ''
  child.stderr.on('data', (chunk: Buffer) => {
    said = (said + chunk.toString()).slice(-ERROR_LENGTH_MAX)
  })
  try {
    const [code, signal] = await once(child, 'close')
    return code === 0 ? undefined : said.trim().replace(/\s+/g, ' ') || `it ended with ${code ?? signal}`
  } catch (error) {
    return (error as Error).message
  }
}
