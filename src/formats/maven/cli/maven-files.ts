import { join } from 'node:path'
import { childrenOf, elementAt, textAt } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { PROPERTIES, WHOLE_TEXT } from '../../../cli/setup/line-settings.js'
import { isSameAddress, type OtherSetting, textOf } from '../../../cli/setup/other-settings.js'
import type { ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { rootOf, XML_SETTINGS } from '../../../cli/setup/xml-settings.js'
import { MAVEN } from '../model/maven-format.js'

/** The id of the registry in the settings of Maven, and the realm of its challenges. */
const NAME = 'ggen-market'
const USER = 'token'
const HEAD = 'Written by `ggen-market setup`, which replaces this file.'

/** Returns the files of each tool. All their downloads come from the registry then, so it needs upstreams. */
export const MAVEN_TOOLS = { maven: mavenFiles, gradle: gradleFiles, sbt: sbtFiles }

function registryOf({ url }: ToolPlace): string {
  return `${url}${MAVEN.basePath}/`
}

function mavenFiles(place: ToolPlace): ToolFiles {
  const registry = registryOf(place)
  const path = join(place.home, '.m2/settings.xml')
  // Maven sends a password only after a 401, and a restricted artifact answers 404. It sends a header at once.
  const header = ['servers', `server#${NAME}`, 'configuration', 'httpHeaders', 'property'] as const
  const mirror = ['mirrors', `mirror#${NAME}`] as const
  // Maven's built-in repository has no snapshots, also through a mirror.
  const withSnapshots = (list: string, entry: string): FileSetting[] => {
    const repository = ['profiles', `profile#${NAME}`, list, `${entry}#${NAME}`] as const
    return [
      { at: [...repository, 'url'], value: registry },
      { at: [...repository, 'snapshots', 'enabled'], value: 'true' },
    ]
  }
  const settings: FileSetting[] = [
    { at: [...mirror, 'url'], value: registry },
    { at: [...mirror, 'mirrorOf'], value: '*', isDefault: true },
    ...withSnapshots('repositories', 'repository'),
    ...withSnapshots('pluginRepositories', 'pluginRepository'),
    {
      at: ['profiles', `profile#${NAME}`, 'properties', 'altDeploymentRepository'],
      value: `${NAME}::default::${registry}`,
    },
    { at: ['activeProfiles', 'activeProfile'], value: NAME, isEntry: true },
  ]
  return {
    registry,
    project: [],
    user: [{ path, format: XML_SETTINGS, settings }],
    token: { path, format: XML_SETTINGS, at: [...header, 'value'] },
    beside: [{ at: [...header, 'name'], value: 'Authorization' }],
    otherSettings: () => otherMirrors(path, registry),
    notes: [
      `\`mvn deploy\` goes to this registry in all your projects. To turn that off for one run: -P '!${NAME}'`,
      ...aboutAuthority(place),
    ],
  }
}

/** A mirror that names a repository wins over one for all. Among those for all, the first one wins. */
function otherMirrors(place: string, registry: string): OtherSetting[] {
  const mirrors = childrenOf(elementAt(rootOf(textOf(place)), 'mirrors'), 'mirror')
  const ours = mirrors.findIndex((each) => textAt(each, 'id') === NAME)
  return mirrors.flatMap((each, at): OtherSetting[] => {
    const of = textAt(each, 'mirrorOf') ?? ''
    const isUnused = isSameAddress(textAt(each, 'url') ?? '', registry) || textAt(each, 'blocked') === 'true'
    if (isUnused || (of.includes('*') && at > ours)) return []
    return [{ place, name: `the mirror ${textAt(each, 'id')}`, effect: of.includes('*') ? 'wins' : 'adds' }]
  })
}

const INIT_SCRIPT = `// ${HEAD}
def saved = new Properties()
def file = new File(gradle.gradleUserHomeDir, 'gradle.properties')
if (file.exists()) file.withInputStream { saved.load(it) }
def address = saved.getProperty('ggenMarketUrl')
def token = saved.getProperty('ggenMarketToken')
if (!address) return

def useRegistry = { repository ->
    repository.url = address
    repository.allowInsecureProtocol = address.startsWith('http:')
    if (!token) return
    repository.credentials.username = '${USER}'
    repository.credentials.password = token
    if (repository.authentication.isEmpty()) repository.authentication.create('basic', BasicAuthentication)
}
def redirect = { repositories ->
    repositories.withType(MavenArtifactRepository).all { repository ->
        def isRemote = repository.url?.scheme in ['http', 'https']
        if (isRemote && repository.authentication.isEmpty()) useRegistry(repository)
    }
}

beforeSettings { settings ->
    settings.pluginManagement.repositories.maven { name = 'ggenMarket'; useRegistry(it) }
    redirect(settings.pluginManagement.repositories)
    redirect(settings.buildscript.repositories)
    redirect(settings.dependencyResolutionManagement.repositories)
}
beforeProject { project ->
    redirect(project.buildscript.repositories)
    redirect(project.repositories)
    project.pluginManager.withPlugin('maven-publish') {
        project.publishing.repositories.maven { name = 'ggenMarket'; useRegistry(it) }
    }
}
`

function gradleFiles(place: ToolPlace): ToolFiles {
  const registry = registryOf(place)
  const folder = place.env.GRADLE_USER_HOME || join(place.home, '.gradle')
  const path = join(folder, 'gradle.properties')
  const script = { at: ['text'], value: INIT_SCRIPT } as const
  return {
    registry,
    project: [],
    user: [
      { path, format: PROPERTIES, settings: [{ at: ['ggenMarketUrl'], value: registry }] },
      { path: join(folder, `init.d/${NAME}.gradle`), format: WHOLE_TEXT, settings: [script] },
    ],
    token: { path, format: PROPERTIES, at: ['ggenMarketToken'] },
    beside: [],
    otherSettings: () => [],
    notes: ['`gradle publish` also goes to this registry, in all your projects', ...aboutAuthority(place)],
  }
}

function sbtFiles(place: ToolPlace): ToolFiles {
  const registry = registryOf(place)
  const folder = join(place.home, '.sbt')
  const [path, repositories] = [join(folder, `${NAME}.credentials`), join(folder, `${NAME}.repositories`)]
  const isPlain = registry.startsWith('http:')
  const whole = (lines: readonly string[]) => [{ at: ['text'], value: `${lines.join('\n')}\n` } as const]
  const list = [
    `# ${HEAD}`,
    '[repositories]',
    '  local',
    `  ${NAME}: ${registry}${isPlain ? ', allowInsecureProtocol' : ''}`,
  ]
  const build = [
    `// ${HEAD}`,
    `credentials ++= Seq(file(${JSON.stringify(path)})).filter(_.exists).map(Credentials(_))`,
  ]
  const publish = `publishTo := Some(("${NAME}" at "${registry}").withAllowInsecureProtocol(${isPlain}))`
  const options: FileSetting[] = [
    { at: ['-Dsbt.override.build.repos'], value: true },
    { at: ['-Dsbt.repository.config'], value: repositories },
    { at: ['-Dsbt.boot.credentials'], value: path },
  ]
  return {
    registry,
    project: [],
    user: [
      { path, format: PROPERTIES, settings: [{ at: ['url'], value: registry }] },
      { path: repositories, format: WHOLE_TEXT, settings: whole(list) },
      { path: join(folder, `1.0/${NAME}.sbt`), format: WHOLE_TEXT, settings: whole([...build, publish]) },
      { path: join(folder, `1.0/plugins/${NAME}.sbt`), format: WHOLE_TEXT, settings: whole(build) },
      {
        path: join(place.env.XDG_CONFIG_HOME || join(place.home, '.config'), 'sbt/sbtopts'),
        format: PROPERTIES,
        settings: options,
      },
    ],
    token: { path, format: PROPERTIES, at: ['password'] },
    beside: [
      { at: ['realm'], value: NAME },
      { at: ['host'], value: new URL(registry).hostname },
      { at: ['user'], value: USER },
    ],
    otherSettings: () => [],
    notes: aboutAuthority(place),
  }
}

/** Java has a list of CAs of its own. */
function aboutAuthority({ authority, mayNeedAuthority }: ToolPlace): string[] {
  if (authority === undefined && !mayNeedAuthority) return []
  return [
    `Java must trust the CA of the registry: keytool -importcert -cacerts -alias ${NAME} -file ${authority ?? 'FILE'}`,
  ]
}
