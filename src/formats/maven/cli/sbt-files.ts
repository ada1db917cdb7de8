// sbt has many runners, and each reads its options from other files. So the settings that every one loads choose the repositories of a build.
// The options only let newer runners download sbt itself through the registry.
import { join } from 'node:path'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { PROPERTIES } from '../../../cli/setup/line-settings.js'
import { ENVIRONMENT, type OtherSetting, textOf } from '../../../cli/setup/other-settings.js'
import type { ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { MAVEN_PRESETS } from '../client/maven-lines.js'
import { IVY_PATTERN } from '../model/ivy-path.js'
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

/** With these, sbt does not load the user's settings. */
const OTHER_BASE = /-Dsbt\.global\.(base|settings)=|-{1,2}(sbt-dir|no-global|no-share)\b/

export function sbtFiles(place: ToolPlace): ToolFiles {
  const { home, env } = place
  const registry = registryOf(place)
  const folder = join(home, '.sbt')
  const config = join(env.XDG_CONFIG_HOME || join(home, '.config'), 'sbt')
  const path = join(folder, `${NAME}.credentials`)
  const insecure = registry.startsWith('http:') ? ', allowInsecureProtocol' : ''
  const list = [`# ${HEAD}`, '[repositories]', '  local', `  ${NAME}: ${registry}${insecure}`, '']
  const repositories = ownFile(join(folder, `${NAME}.repositories`), list.join('\n'))
  const windowsBase = process.platform === 'win32' && env.LOCALAPPDATA && join(env.LOCALAPPDATA, 'sbt')
  const login = `// ${HEAD}\ncredentials ++= Seq(file(${JSON.stringify(path)})).filter(_.exists).map(Credentials(_))\n`
  const publishing = `publishTo := Some(${mavenResolver(registry)})\n`
  const readingByFolder = {
    [join(folder, '1.0')]: login + replacingResolvers(registry),
    // Every runner of sbt 2 reads the options, and those put the registry first.
    [join(env.SBT_CONFIG_HOME || windowsBase || config, '2')]: login,
  }
  const scripts = Object.entries(readingByFolder).flatMap(([base, reading]) => [
    ownFile(join(base, `${NAME}.sbt`), reading + publishing),
    ownFile(join(base, `plugins/${NAME}.sbt`), reading),
  ])
  const options: FileSetting[] = [
    { at: ['-Dsbt.repository.config'], value: repositories.path },
    { at: ['-Dsbt.boot.credentials'], value: path },
  ]
  return {
    registry,
    project: [],
    user: [
      { path, format: PROPERTIES, settings: [{ at: ['url'], value: registry }] },
      repositories,
      ...scripts,
      { path: join(config, 'sbtopts'), format: PROPERTIES, settings: options },
    ],
    token: { path, format: PROPERTIES, at: ['password'] },
    beside: [
      { at: ['realm'], value: NAME },
      { at: ['host'], value: new URL(registry).hostname },
      { at: ['user'], value: USER },
    ],
    otherSettings: () => otherBases(place, join(config, 'sbtopts')),
    problems: () => [...outdatedFiles(scripts), ...lostRepositories(place, namedRepositories(place))],
    notes: aboutAuthority(place),
  }
}

function mavenResolver(registry: string): string {
  return `("${NAME}" at "${registry}").withAllowInsecureProtocol(${registry.startsWith('http:')})`
}

/** Folders stay, and the registry takes the place of all servers, in both layouts. */
function replacingResolvers(registry: string): string {
  return `fullResolvers := {
  val folders = externalResolvers.value.filter {
    case maven: MavenRepository => !maven.root.startsWith("http")
    case ivy: URLRepository => !ivy.patterns.artifactPatterns.exists(_.startsWith("http"))
    case _ => true
  }
  val layout = Vector("${registry}${IVY_PATTERN}")
  val ivy = URLRepository("${NAME}-ivy", Patterns(layout, layout, false, false, false))
  val registry = Seq(${mavenResolver(registry)}, ivy.withAllowInsecureProtocol(${registry.startsWith('http:')}))
  Seq(projectResolver.value) ++ folders ++ registry
}
`
}

function otherBases({ project, env }: ToolPlace, userOptions: string): OtherSetting[] {
  const files = [userOptions, join(project, '.sbtopts'), join(project, '.jvmopts')]
  const texts = [
    ...files.map((place) => ({ place, text: textOf(place).replace(/^\s*#.*/gm, '') })),
    { place: ENVIRONMENT, text: `${env.SBT_OPTS ?? ''} ${env.JAVA_OPTS ?? ''}` },
  ]
  const found = texts.flatMap(({ place, text }): OtherSetting[] => {
    const option = OTHER_BASE.exec(text)?.[0].replace(/=$/, '')
    return option === undefined ? [] : [{ place, name: `the option ${option}`, effect: 'wins' }]
  })
  const properties = join(project, 'project/build.properties')
  const version = PROPERTIES.read(textOf(properties), ['sbt.version'])
  if (String(version).startsWith('0.'))
    found.push({ place: properties, name: 'a version of sbt before 1.0', effect: 'wins' })
  return found
}

/** Finds the usual ways to name a repository. A build can also compute one, which only sbt knows. */
function namedRepositories({ project }: ToolPlace): string[] {
  const whole = ['build.sbt', 'project/plugins.sbt'].map((name) => scriptAt(join(project, name))).join('\n')
  const statements = whole.split(/\n(?=\w)/).filter((each) => /\bresolvers\b/.test(each))
  const text = statements.join('\n')
  const named = [...text.matchAll(/(?:\bat\s+|\b(?:url|URL|URI)\()"(https?:\/\/[^"\s]+)"/g)]
  const usesPlugins = text.includes('sbtPluginRepo')
  return [...named.map(([, url = '']) => url), ...(usesPlugins ? [MAVEN_PRESETS.sbtPlugins.url] : [])]
}
