import type { PackageManager } from '../../src/format/format.js'
import type { CiService } from '../forms/publisher-forms.js'

interface Job {
  /** The public address of the registry, as the issuer has it. */
  readonly url: string
  readonly environment?: string | undefined
}

const npmPublish = (url: string) => `npm publish --registry ${url}/npm/ --no-provenance`
const uvPublish = (url: string) => `uv publish --trusted-publishing always --publish-url ${url}/pypi/`

/** The steps that publish, as in docs/trusted-publishing.md. */
const STEPS: Readonly<Record<PackageManager, Record<CiService, (url: string) => string>>> = {
  npm: {
    github: (url) => `
      - uses: actions/setup-node@v5
        with:
          node-version: 24
      - run: ${npmPublish(url)}`,
    gitlab: (url) => `
  image: node:24
  id_tokens:
    NPM_ID_TOKEN:
      aud: npm:${new URL(url).hostname}
  script:
    - ${npmPublish(url)}`,
  },
  cargo: {
    github: (url) => `
      - uses: rust-lang/crates-io-auth-action@v1
        id: auth
        with:
          url: ${url}/cargo
      - run: cargo publish --registry ggen-market
        env:
          CARGO_REGISTRIES_GGEN_MARKET_TOKEN: \${{ steps.auth.outputs.token }}
          CARGO_REGISTRIES_GGEN_MARKET_CREDENTIAL_PROVIDER: cargo:token`,
    gitlab: (url) => `
  variables:
    GGEN_MARKET_ENDPOINTS: ${url}
  id_tokens:
    GGEN_MARKET_ID_TOKEN:
      aud: ${url}
  script:
    - ggen-market publish`,
  },
  pypi: {
    github: (url) => `
      - uses: astral-sh/setup-uv@v7
      - run: uv build
      - run: ${uvPublish(url)}
      # Or, in place of the last step:
      # - uses: pypa/gh-action-pypi-publish@release/v1
      #   with:
      #     repository-url: ${url}/pypi/
      #     attestations: false`,
    gitlab: (url) => `
  image: ghcr.io/astral-sh/uv:debian
  id_tokens:
    ${url.toUpperCase().replace(/[^A-Z0-9]/g, '_')}_ID_TOKEN:
      aud: ${url}
  script:
    - uv build
    - ${uvPublish(url)}`,
  },
}

const JOBS: Readonly<Record<CiService, (environment: (indent: string) => string) => string>> = {
  github: (environment) => `permissions:
  contents: read
  id-token: write
jobs:
  publish:
    runs-on: ubuntu-latest${environment('    ')}
    steps:
      - uses: actions/checkout@v5`,
  gitlab: (environment) => `publish:${environment('  ')}`,
}

/** Returns the YAML of a job that publishes without a stored secret. */
export function workflowLines(
  service: CiService,
  manager: PackageManager,
  { url, environment }: Job,
): string {
  const line = (indent: string) =>
    environment === undefined ? '' : `\n${indent}environment: ${JSON.stringify(environment)}`
  return JOBS[service](line) + STEPS[manager][service](url)
}
