import type { FormatTools } from '../../../client/format-tools.js'
import { NUGET, NUPKG, SNUPKG } from '../model/nuget-format.js'

/** A shell sorts the names, so a package comes before its `.symbols.nupkg`. In quotes, dotnet takes them in any order. */
const PUSH = 'dotnet nuget push out/*.nupkg'

/** NuGet replaces `%NAME%` with a variable, so the file has no secret. */
function ciScript(url: string): string {
  const insecure = url.startsWith('http:') ? ' allowInsecureConnections="true"' : ''
  return `cat > nuget.config <<'END'
<configuration>
  <packageSources>
    <clear />
    <add key="ggen-market" value="${url}${NUGET.basePath}/v3/index.json"${insecure} />
  </packageSources>
  <packageSourceCredentials>
    <ggen-market>
      <add key="Username" value="token" />
      <add key="ClearTextPassword" value="%GGEN_MARKET_TOKEN%" />
    </ggen-market>
  </packageSourceCredentials>
</configuration>
END
dotnet pack --output out
${PUSH} --source ggen-market`
}

export const NUGET_TOOL_LINES: FormatTools = {
  title: 'NuGet',
  installArguments: (id, version) => ({
    dotnet: `add package ${id}${version === undefined ? '' : ` --version ${version}`}`,
  }),
  setupLines: (url, token) => ({
    dotnet: [`ggen-market setup dotnet ${url}${token ? ` --token ${token}` : ''}`],
  }),
  ciScripts: (url) => ({ dotnet: ciScript(url) }),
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
    isFileName: (text) => text.endsWith(NUPKG) || text.endsWith(SNUPKG),
    packingOf: () => 'zip',
    usualFile: ([file]) => file,
    counterpartOf: (_, [file]) => file,
  },
}
