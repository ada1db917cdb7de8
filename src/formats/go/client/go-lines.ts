import type { FormatTools } from '../../../client/format-tools.js'
import { GO } from '../model/go-format.js'
import { INDIRECT } from '../model/go-versions.js'

export const GO_TOOL_LINES: FormatTools = {
  title: 'Go',
  installArguments: (path, version = 'latest') => ({ go: `get ${path}@${version}` }),
  setupLines: (url, token) => ({ go: [`ggen-market setup go ${url}${token ? ` --token ${token}` : ''}`] }),
  ciScripts: (url) => ({
    go: [
      // Go refuses an address that has a password, but no https.
      `export GOPROXY="${url.replace(/^https:\/\//, 'https://token:$GGEN_MARKET_TOKEN@')}${GO.basePath}"`,
      'export GONOSUMDB=example.com/acme # the paths of your own modules',
    ].join('\n'),
  }),
  afterLogin: (mayPublish) => ({
    go: ['ggen-market setup go', mayPublish ? 'ggen-market publish --version v0.1.0' : 'go mod download'],
  }),
  advice: (id, isNamed) => [
    `go get ${GO.nativeName(id)}@${isNamed ? id.version : 'latest'}`,
    '(after `ggen-market setup go`)',
  ],
  ciSteps: {
    github: (url) => `
      - run: npm install --global ${url}/cli.tgz
      - run: ggen-market publish --endpoint ${url}`,
    gitlab: (url) => `
  id_tokens:
    GGEN_MARKET_ID_TOKEN:
      aud: ${url}
  script:
    - npm install --global ${url}/cli.tgz
    - ggen-market publish --endpoint ${url}`,
  },
  presets: [{ title: "Go's module mirror", name: 'golang', url: 'https://proxy.golang.org' }],
  readDependency: (text) => ({
    requirement: text.replace(INDIRECT, ''),
    notes: text.endsWith(INDIRECT) ? ['indirect'] : [],
  }),
  browsing: {
    isFileName: (text) => text.endsWith('.zip'),
    packingOf: () => 'zip',
    usualFile: ([file]) => file,
    counterpartOf: (_, [file]) => file,
  },
}
