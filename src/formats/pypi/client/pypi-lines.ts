// Commands for Python's tools. Those with a token do not need `ggen-market`, whose installation needs npm.

import type { FormatTools } from '../../../client/format-tools.js'
import { netrcLine } from '../../../client/netrc-line.js'
import { versionsOf } from '../../../model/name-prefix.js'
import type { PackageId } from '../../../model/package-id.js'
import { PYPI } from '../model/pypi-format.js'
import { counterpartOf, packingOf, usualFile } from './pypi-files.js'

const INDEX = 'ggen-market'

const indexUrl = (url: string) => `${url}/pypi/simple/`

const uvPublish = (url: string) => `uv publish --trusted-publishing always --publish-url ${url}/pypi/`

export const PYPI_TOOL_LINES: FormatTools = {
  title: 'Python',
  installArguments,
  setupLines: pypiSetupLines,
  afterLogin: (mayPublish) => ({
    pip: ['ggen-market setup pip', 'pip install NAME'],
    uv: ['ggen-market setup uv', mayPublish ? `uv publish --index ${INDEX}` : 'uv add NAME'],
    poetry: ['ggen-market setup poetry', mayPublish ? `poetry publish -r ${INDEX}` : 'poetry add NAME'],
    ...(mayPublish && { twine: ['ggen-market setup twine', `twine upload -r ${INDEX} dist/*`] }),
  }),
  advice: howToInstallRelease,
  ciSteps: {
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
  presets: [{ title: 'pypi.org', name: 'pypi', url: 'https://pypi.org/simple' }],
  readDependency,
  browsing: { isFileName: (text) => /\.(whl|zip|tar\.gz)$/.test(text), packingOf, usualFile, counterpartOf },
}

function installArguments(name: string, version: string | undefined, url: string): Record<string, string> {
  const pinned = version === undefined ? name : `${name}==${version}`
  // Shells expand the `!` of an epoch.
  const wanted = pinned.includes('!') ? `'${pinned}'` : pinned
  return {
    pip: `install --index-url ${indexUrl(url)} ${wanted}`,
    uv: `add --default-index ${INDEX}=${indexUrl(url)} ${wanted}`,
    poetry: `add --source ${INDEX} ${wanted}`,
    pdm: `add ${wanted}`,
  }
}

/** Returns, for each tool, the commands that point it at the registry. The first one sets the index. */
export function pypiSetupLines(url: string, token: string | undefined): Record<string, string[]> {
  const [index, upload] = [indexUrl(url), `${url}/pypi/`]
  const ifToken = (...lines: string[]) => (token === undefined ? [] : lines)
  const table = `[[tool.uv.index]]\nname = "${INDEX}"\nurl = "${index}"\npublish-url = "${upload}"\ndefault = true`
  return {
    pip: [
      `pip config set global.index-url ${index}`,
      // `--index-url` would replace an address that has the token.
      ...ifToken(netrcLine(url, token ?? '')),
    ],
    uv: [
      `grep -qsF ${index} pyproject.toml || cat >> pyproject.toml <<'END'\n\n${table}\nEND`,
      ...ifToken(`export UV_INDEX_GGEN_MARKET_USERNAME=__token__ UV_INDEX_GGEN_MARKET_PASSWORD=${token}`),
    ],
    poetry: [
      `poetry source add ${INDEX} ${index}`,
      ...ifToken(
        `poetry config repositories.${INDEX} ${upload}`,
        `poetry config http-basic.${INDEX} __token__ ${token}`,
      ),
    ],
    pdm: [
      `pdm config --local pypi.url ${index}`,
      ...ifToken('pdm config pypi.username __token__', `pdm config pypi.password ${token}`),
    ],
    twine: [
      `export TWINE_REPOSITORY_URL=${upload}`,
      ...ifToken(`export TWINE_USERNAME=__token__ TWINE_PASSWORD=${token}`),
    ],
  }
}

/** Without `setup`, the tools would ask PyPI for the name. @param named whether the user named the version */
function howToInstallRelease(id: PackageId, named: boolean): string[] {
  const pin = named || versionsOf(id).isPrerelease(id.version) ? `==${id.version}` : ''
  // A shell would take the `!` of an epoch for its history.
  const wanted = pin.includes('!') ? `'${PYPI.nativeName(id)}${pin}'` : PYPI.nativeName(id) + pin
  return [
    `(install it with \`pip install ${wanted}\`, after \`ggen-market setup pip\`)`,
    `(or with \`uv add ${wanted}\`, after \`ggen-market setup uv\`)`,
  ]
}

/** @param text what follows the name (PEP 508), such as `[socks]>=2; extra == "net"` */
function readDependency(text: string): { requirement: string; notes: string[]; elsewhere?: string } {
  const [, extras, wanted = '', marker] = /^\s*(\[[^\]]*\])?([^;]*)(?:;(.*))?/s.exec(text) ?? []
  const requirement = wanted.replace(/[()]/g, '').trim() || '*'
  const notes = [extras, marker?.trim()].flatMap((note) => note || [])
  return { requirement, notes, ...(requirement.startsWith('@') && { elsewhere: 'from that URL' }) }
}
