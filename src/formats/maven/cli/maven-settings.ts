import { join } from 'node:path'
import { childrenOf, elementAt, textAt, type XmlElement } from '../../../archive/xml-tree.js'
import type { FileSetting } from '../../../cli/setup/file-setting.js'
import { ENVIRONMENT, isSameAddress, type OtherSetting, textOf } from '../../../cli/setup/other-settings.js'
import type { ToolFiles, ToolPlace } from '../../../cli/setup/tool-files.js'
import { rootOf, XML_SETTINGS } from '../../../cli/setup/xml-settings.js'
import { aboutAuthority, lostRepositories, NAME, registryOf } from './java-tools.js'

/** `external` leaves out folders, and this machine, where the registry itself may be. */
const MIRROR_OF = `external:*,${NAME}`
/** Earlier releases wrote this. It hides the folders that projects have as repositories. */
const MIRROR_OF_ALL = '*'
/** Deploy plugins before 3.0 need the layout `default` between id and address. Version 3.0.0-M1 takes it for a part of the id. */
const DEPLOY_ID = `${NAME}::default`
const SETTINGS_OPTION = /(^|\s)(-s|--settings)(?!h)/m

export function mavenFiles(place: ToolPlace): ToolFiles {
  const registry = registryOf(place)
  const path = join(place.home, '.m2/settings.xml')
  // Maven sends a password only after a 401, and a restricted artifact answers 404. It sends a header at once.
  const headerOf = (id: string) =>
    ['servers', `server#${id}`, 'configuration', 'httpHeaders', 'property'] as const
  const mirror = ['mirrors', `mirror#${NAME}`] as const
  const hidesFolders = () => XML_SETTINGS.read(textOf(path), [...mirror, 'mirrorOf']) === MIRROR_OF_ALL
  const hidingFolders = `the mirror ${NAME} in ${path} hides the folders of projects. Run \`setup\` again`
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
    { at: [...mirror, 'mirrorOf'], value: MIRROR_OF, ...(!hidesFolders() && { isDefault: true }) },
    ...withSnapshots('repositories', 'repository'),
    ...withSnapshots('pluginRepositories', 'pluginRepository'),
    {
      at: ['profiles', `profile#${NAME}`, 'properties', 'altDeploymentRepository'],
      value: `${DEPLOY_ID}::${registry}`,
    },
    { at: ['activeProfiles', 'activeProfile'], value: NAME, isEntry: true },
  ]
  return {
    registry,
    project: [],
    user: [{ path, format: XML_SETTINGS, settings }],
    token: { path, format: XML_SETTINGS, at: [...headerOf(NAME), 'value'] },
    tokenCopy: { path, format: XML_SETTINGS, at: [...headerOf(DEPLOY_ID), 'value'] },
    beside: [NAME, DEPLOY_ID].map((id) => ({ at: [...headerOf(id), 'name'], value: 'Authorization' })),
    otherSettings: () => [...otherMirrors(path, registry), ...otherSettingsFiles(place)],
    problems: () => [
      ...lostRepositories(place, mirroredRepositories(path, place)),
      ...(hidesFolders() ? [{ warning: hidingFolders, failsCheck: false }] : []),
    ],
    notes: [
      `\`mvn deploy\` goes to this registry in all your projects. To turn that off for one run: -P '!${NAME}'`,
      ...aboutAuthority(place),
    ],
  }
}

function mirrorsIn(path: string): XmlElement[] {
  return childrenOf(elementAt(rootOf(textOf(path)), 'mirrors'), 'mirror')
}

/** A mirror that names a repository wins over one for all. Among those for all, the first one wins. */
function otherMirrors(place: string, registry: string): OtherSetting[] {
  const mirrors = mirrorsIn(place)
  const ours = mirrors.findIndex((each) => textAt(each, 'id') === NAME)
  return mirrors.flatMap((each, at): OtherSetting[] => {
    const of = textAt(each, 'mirrorOf') ?? ''
    const isUnused = isSameAddress(textAt(each, 'url') ?? '', registry) || textAt(each, 'blocked') === 'true'
    if (isUnused || (of.includes('*') && at > ours)) return []
    return [{ place, name: `the mirror ${textAt(each, 'id')}`, effect: of.includes('*') ? 'wins' : 'adds' }]
  })
}

/** With such an option, Maven does not read the user's file. */
function otherSettingsFiles({ project, env }: ToolPlace): OtherSetting[] {
  const config = join(project, '.mvn/maven.config')
  const found: OtherSetting[] = []
  if (SETTINGS_OPTION.test(textOf(config).replace(/^#.*/gm, '')))
    found.push({ place: config, name: 'the option --settings', effect: 'wins' })
  if (SETTINGS_OPTION.test(env.MAVEN_ARGS ?? ''))
    found.push({ place: ENVIRONMENT, name: '--settings in MAVEN_ARGS', effect: 'wins' })
  return found
}

/** Lists the repositories of the project and of the user's profiles, without those that the mirror leaves out. */
function mirroredRepositories(settingsPath: string, { project }: ToolPlace): string[] {
  const mirror = mirrorsIn(settingsPath).find((each) => textAt(each, 'id') === NAME)
  const patterns = (textAt(mirror, 'mirrorOf') ?? '').split(',').map((each) => each.trim())
  const holders = [settingsPath, join(project, 'pom.xml')].flatMap((path) => {
    const root = rootOf(textOf(path))
    return [root, ...childrenOf(elementAt(root, 'profiles'), 'profile')]
  })
  return holders
    .flatMap((holder) =>
      ['repositories', 'pluginRepositories'].flatMap((list) => childrenOf(elementAt(holder, list))),
    )
    .filter((each) => !patterns.includes(`!${textAt(each, 'id')}`))
    .flatMap((each) => textAt(each, 'url') ?? [])
    .filter((url) => !/^\w+:\/\/(localhost|127\.0\.0\.1)[:/]/.test(url))
}
