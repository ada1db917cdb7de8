import { join } from 'node:path'
import { PROPERTIES } from '../../../cli/setup/line-settings.js'
import type { ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { MAVEN_PRESETS } from '../client/maven-lines.js'
import {
  aboutAuthority,
  HEAD,
  lostRepositories,
  NAME,
  outdatedFiles,
  ownFile,
  registryOf,
  scriptAt,
  USER,
} from './java-tools.js'

const INIT_SCRIPT = `// ${HEAD}
def saved = new Properties()
def file = new File(gradle.gradleUserHomeDir, 'gradle.properties')
if (file.exists()) file.withInputStream { saved.load(it) }
def address = saved.getProperty('ggenMarketUrl')
def token = saved.getProperty('ggenMarketToken') ?: ''
if (!address) return

// Named credentials are looked up when they are read, and missing ones would fail a build that does not need them.
def hasNamedCredentials = { repository ->
    try {
        !(repository.configuredCredentials.provider.getClass().simpleName in ['NoValueProvider', 'FixedValueProvider'])
    } catch (Exception ignored) { false }
}
// Credentials of another type than a password cannot be read or replaced.
def hasToken = { repository ->
    try { !hasNamedCredentials(repository) && repository.credentials.password == token } catch (Exception ignored) { false }
}
def takeToken = { repository ->
    if (hasNamedCredentials(repository)) return false
    try { repository.credentials { username = '${USER}'; password = token } } catch (Exception ignored) { }
    hasToken(repository)
}
def useRegistry = { repository ->
    repository.url = address
    repository.allowInsecureProtocol = address.startsWith('http:')
    if (token) repository.authentication.create('ggenMarket', BasicAuthentication)
}
def addRegistry = { repositories ->
    if (repositories.findByName('ggenMarket') != null) return
    repositories.maven { name = 'ggenMarket'; takeToken(it); useRegistry(it) }
}

// A repository keeps its address if the registry would get its password.
def redirect = { repositories, addresses ->
    repositories.withType(MavenArtifactRepository).all { repository ->
        if (!(repository.url?.scheme in ['http', 'https']) || repository.name == 'ggenMarket') return
        if (!repository.authentication.isEmpty() || !takeToken(repository)) return addRegistry(repositories)
        addresses[repository] = [repository.url, repository.allowInsecureProtocol]
        useRegistry(repository)
    }
}
// A plugin may give it one later.
def giveBack = { addresses ->
    addresses.keySet().findAll { !hasToken(it) }.each { repository ->
        def (url, isInsecure) = addresses.remove(repository)
        repository.url = url
        repository.allowInsecureProtocol = isInsecure
        repository.authentication.removeIf { it.name == 'ggenMarket' }
    }
}
def redirectAll = { owner, containers ->
    def addresses = [:]
    containers.each { redirect(it, addresses) }
    owner.buildscript.configurations.all { incoming.beforeResolve { giveBack(addresses) } }
    addresses
}

beforeSettings { settings ->
    def management = [settings.pluginManagement, settings.dependencyResolutionManagement]
    addRegistry(settings.pluginManagement.repositories)
    def addresses = redirectAll(settings, management*.repositories + [settings.buildscript.repositories])
    settings.gradle.projectsLoaded { giveBack(addresses) }
}
beforeProject { project ->
    def addresses = redirectAll(project, [project.buildscript.repositories, project.repositories])
    project.configurations.configureEach { incoming.beforeResolve { giveBack(addresses) } }
    project.pluginManager.withPlugin('maven-publish') { addRegistry(project.publishing.repositories) }
}
`

const SCRIPTS = ['settings.gradle', 'settings.gradle.kts', 'build.gradle', 'build.gradle.kts']
/** A repository, with its address and the rest of its block. */
const REPOSITORY = /\bmaven\s*[({][^}]{0,200}?["'](https?:\/\/[^"'\s]+)["'](?:\s*\)\s*\{)?([^}]{0,200})/g
const OWN_LOGIN = /^((?!\bmaven\b)[\s\S])*\b(credentials\s*\(|authentication\b)/

export function gradleFiles(place: ToolPlace): ToolFiles {
  const registry = registryOf(place)
  const folder = place.env.GRADLE_USER_HOME || join(place.home, '.gradle')
  const path = join(folder, 'gradle.properties')
  const script = ownFile(join(folder, `init.d/${NAME}.gradle`), INIT_SCRIPT)
  return {
    registry,
    project: [],
    user: [{ path, format: PROPERTIES, settings: [{ at: ['ggenMarketUrl'], value: registry }] }, script],
    token: { path, format: PROPERTIES, at: ['ggenMarketToken'] },
    beside: [],
    otherSettings: () => [],
    problems: () => [...outdatedFiles([script]), ...lostRepositories(place, redirectedRepositories(place))],
    notes: ['`gradle publish` also goes to this registry, in all your projects', ...aboutAuthority(place)],
  }
}

/** Finds the usual ways to name a repository. A script can also compute one, which only Gradle knows. */
function redirectedRepositories({ project }: ToolPlace): string[] {
  const whole = SCRIPTS.map((name) => scriptAt(join(project, name))).join('\n')
  const text = whole.replace(/^publishing\s*\{[\s\S]*?^\}/gm, '')
  const named = [...text.matchAll(REPOSITORY)].filter(([, , rest = '']) => !OWN_LOGIN.test(rest))
  const usesPortal =
    /\bgradlePluginPortal\(|^\s*(plugins\s*\{\s*)?(alias\(|(id|kotlin)\b.*\bversion\b)/m.test(text)
  return [
    ...named.map(([, url = '']) => url),
    ...(/\bgoogle\s*[({]/.test(text) ? [MAVEN_PRESETS.google.url] : []),
    ...(usesPortal ? [MAVEN_PRESETS.gradlePlugins.url] : []),
  ]
}
