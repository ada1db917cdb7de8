// PowerShell's two package managers. Each function returns the problems that it has found.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { lacking } from './projects.mjs'

const PROGRAM = process.env.PWSH ?? 'pwsh'

/** A module whose required module has no version is published with a dependency that has no range. */
const SCRIPT = `
param($Url)
$ErrorActionPreference = 'Stop'
$token = $env:GGEN_MARKET_TOKEN
$login = @{ Credential = [pscredential]::new('token', (ConvertTo-SecureString $token -AsPlainText)) }
$env:PSModulePath += ":$PWD/modules"
Unregister-PSResourceRepository PSGallery
Register-PSResourceRepository two "$Url/nuget/api/v2" -Trusted
Register-PSResourceRepository three "$Url/nuget/v3/index.json" -Trusted
foreach ($name in 'Acme.Base', 'Acme.Shell') {
  $null = New-Item -ItemType Directory "modules/$name"
  $required = @(if ($name -eq 'Acme.Shell') { 'Acme.Base' })
  New-ModuleManifest "modules/$name/$name.psd1" -ModuleVersion 1.2.0 -Description Shell -RequiredModules $required -Tags wombat, shell
  Publish-PSResource -Path "modules/$name" -Repository two -ApiKey $token @login
}
foreach ($source in 'two', 'three') {
  $null = New-Item -ItemType Directory $source
  Save-PSResource Acme.Shell -Version '[1.0,2.0)' -Repository $source -Path $source @login
}
"pattern: $((Find-PSResource 'Acme.Sh*' -Repository two @login).Name)"
"tag: $((Find-PSResource -Tag wombat -Repository two @login).Name | Sort-Object)"
Register-PSRepository old "$Url/nuget/api/v2" -InstallationPolicy Trusted @login
$null = New-Item -ItemType Directory old
Save-Module Acme.Shell -Repository old -Path old @login
"old: $((Find-Module 'Acme.Sh*' -Repository old @login).Name)"
`

/** PSResourceGet uses both protocols, and PowerShellGet the older one. */
export async function publishAndSaveModules(registry, user) {
  user.put({ 'modules.ps1': SCRIPT })
  Object.assign(user.env, { POWERSHELL_TELEMETRY_OPTOUT: '1', POWERSHELL_UPDATECHECK: 'Off' })
  // PowerShellGet does not load without the texts of a language.
  Object.assign(user.env, { DOTNET_SYSTEM_GLOBALIZATION_INVARIANT: '0', LANG: 'en_US.UTF-8' })
  const printed = await user.run(
    PROGRAM,
    '-NonInteractive',
    '-File',
    'modules.ps1',
    registry.balancer.address,
  )
  const saved = (folder) => `${folder}: ${readdirSync(join(user.project, folder)).sort().join(' ')}`
  return [
    ...lacking(printed, 'pattern: Acme.Shell', 'tag: Acme.Base Acme.Shell', 'old: Acme.Shell'),
    ...['two', 'three', 'old'].flatMap((folder) => lacking(saved(folder), 'Acme.Base Acme.Shell')),
  ]
}
