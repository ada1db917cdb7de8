import type { FormatTools } from '../../../client/format-tools.js'
import { NUGET, NUPKG } from '../model/nuget-format.js'

const PUSH = "dotnet nuget push 'out/*.nupkg'"

export const NUGET_TOOL_LINES: FormatTools = {
  title: 'NuGet',
  installArguments: (id, version) => ({
    dotnet: `add package ${id}${version === undefined ? '' : ` --version ${version}`}`,
  }),
  setupLines: (url, token) => ({
    dotnet: [`ggen-market setup dotnet ${url}${token ? ` --token ${token}` : ''}`],
  }),
  afterLogin: (mayPublish) => ({
    dotnet: [
      'ggen-market setup dotnet',
      ...(mayPublish ? ['dotnet pack --output out', PUSH] : ['dotnet restore']),
    ],
  }),
  advice: (id, isNamed) => [
    `dotnet add package ${NUGET.nativeName(id)}${isNamed ? ` --version ${id.version}` : ''}`,
    '(after `ggen-market setup dotnet`)',
  ],
  ciSteps: {
    github: (url) => `
      - run: npm install --global ${url}/cli.tgz
      - run: ggen-market setup dotnet ${url}
      - run: dotnet pack --output out
      - run: ${PUSH}`,
    gitlab: (url) => `
  id_tokens:
    GGEN_MARKET_ID_TOKEN:
      aud: ${url}
  script:
    - npm install --global ${url}/cli.tgz
    - ggen-market setup dotnet ${url}
    - dotnet pack --output out
    - ${PUSH}`,
  },
  presets: [{ title: 'nuget.org', name: 'nuget-org', url: 'https://api.nuget.org/v3/index.json' }],
  readDependency: (text) => ({ requirement: /^\d/.test(text) ? `[${text}, )` : text, notes: [] }),
  browsing: {
    isFileName: (text) => text.endsWith(NUPKG),
    packingOf: () => 'zip',
    usualFile: ([file]) => file,
    counterpartOf: (_, [file]) => file,
  },
}
