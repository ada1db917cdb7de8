import { execFileSync } from 'node:child_process'
import { mkdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { User } from '../python/user.mjs'
import { runMarket } from '../upstream/claimed-cluster.mjs'

const PROGRAM = realpathSync(
  process.env.DOTNET ?? execFileSync('which', ['dotnet'], { encoding: 'utf8' }).trim(),
)
export const DOTNET_ROOT = dirname(PROGRAM)

/** A project for the SDK's own framework needs no public package. */
export function projectOf(properties = '', items = '') {
  const framework = '<TargetFramework>net$(BundledNETCoreAppTargetFrameworkVersion)</TargetFramework>'
  return `<Project Sdk="Microsoft.NET.Sdk"><PropertyGroup>${framework}<UseAppHost>false</UseAppHost>${properties}</PropertyGroup><ItemGroup>${items}</ItemGroup></Project>`
}

/** A new user of `dotnet`, with empty caches. No server of it stays behind. */
export class DotnetUser extends User {
  constructor(home, env = {}) {
    const quiet = {
      DOTNET_NOLOGO: '1',
      DOTNET_CLI_TELEMETRY_OPTOUT: '1',
      DOTNET_CLI_WORKLOAD_UPDATE_NOTIFY_DISABLE: '1',
    }
    const alone = {
      MSBUILDDISABLENODEREUSE: '1',
      UseSharedCompilation: 'false',
      DOTNET_GENERATE_ASPNET_CERTIFICATE: 'false',
    }
    const runtime = {
      DOTNET_ROOT,
      DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '1',
      PATH: `${DOTNET_ROOT}:/usr/bin:/bin`,
    }
    super(home, { ...quiet, ...alone, ...runtime, ...env })
  }

  dotnet(line) {
    return this.run(PROGRAM, ...line.split(' '))
  }

  market(...args) {
    return runMarket(args, { cwd: this.project, env: this.env })
  }

  /** Writes files into the project, by their paths. */
  put(files) {
    for (const [path, content] of Object.entries(files)) {
      mkdirSync(dirname(join(this.project, path)), { recursive: true })
      writeFileSync(join(this.project, path), content)
    }
  }

  /** NuGet keeps lists for half an hour, and packages for ever. */
  clearCaches() {
    for (const folder of ['.local/share/NuGet', '.nuget/packages'])
      rmSync(join(this.env.HOME, folder), { recursive: true, force: true })
  }
}
