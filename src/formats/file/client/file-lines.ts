import type { FormatTools } from '../../../client/format-tools.js'
import { netrcLine } from '../../../client/netrc-line.js'
import { formatPackageId } from '../../../model/package-id.js'
import { FILE } from '../model/file-format.js'

const upload = 'ggen-market publish dist --to file:builds/'

/** curl and wget need only the address, and a token in `~/.netrc`. */
export const FILE_TOOL_LINES: FormatTools = {
  title: 'Plain files',
  installArguments(path, version, url) {
    const address = `${url}${FILE.basePath}/${path}`
    const wanted = version === undefined ? address : `'${address}?version=${version}'`
    return { curl: `-fnO ${wanted}`, wget: `--content-disposition ${wanted}` }
  },
  setupLines(url, token) {
    const lines = [netrcLine(url, token ?? 'TOKEN')]
    return { curl: lines, wget: lines }
  },
  afterLogin: (mayPublish) => ({
    'ggen-market': [
      mayPublish ? 'ggen-market publish FOLDER --to file:PATH/' : 'ggen-market download file:PATH',
    ],
  }),
  advice: (id, isNamed) => [
    `(get it with \`ggen-market download ${isNamed ? formatPackageId(id) : id.name}\`)`,
  ],
  ciSteps: {
    github: (url) => `
      - run: npm install --global ${url}/cli.tgz
      - run: ${upload}\${{ github.run_id }}/
        env:
          GGEN_MARKET_ENDPOINTS: ${url}`,
    gitlab: (url) => `
  variables:
    GGEN_MARKET_ENDPOINTS: ${url}
  id_tokens:
    GGEN_MARKET_ID_TOKEN:
      aud: ${url}
  script:
    - ${upload}$CI_PIPELINE_ID/`,
  },
}
