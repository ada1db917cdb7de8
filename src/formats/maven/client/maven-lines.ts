import type { FormatTools } from '../../../client/format-tools.js'
import { MAVEN, splitName } from '../model/maven-format.js'
import { baseVersionOf } from '../model/maven-versions.js'
import { ciScripts } from './ci-scripts.js'

const TOOLS = ['maven', 'gradle', 'sbt'] as const

const DEPLOY = { maven: 'mvn deploy', gradle: 'gradle publish', sbt: 'sbt publish' } as const
const BUILD = { maven: 'mvn verify', gradle: 'gradle build', sbt: 'sbt compile' } as const

export const MAVEN_PRESETS = {
  central: { title: 'Maven Central', name: 'central', url: 'https://repo.maven.apache.org/maven2' },
  google: {
    title: "Google's Maven repository",
    name: 'google',
    url: 'https://dl.google.com/dl/android/maven2',
  },
  gradlePlugins: { title: "Gradle's plugins", name: 'gradle-plugins', url: 'https://plugins.gradle.org/m2' },
  sbtPlugins: {
    title: "sbt's older plugins",
    name: 'sbt-plugins',
    url: 'https://repo.scala-sbt.org/scalasbt/sbt-plugin-releases',
  },
} as const

/** Maven's tools have no command that adds a dependency, so people get the lines for their build files. */
export const MAVEN_TOOL_LINES: FormatTools = {
  title: 'Maven',
  snippets,
  setupLines: (url, token) =>
    Object.fromEntries(
      TOOLS.map((tool) => [tool, [`ggen-market setup ${tool} ${url}${token ? ` --token ${token}` : ''}`]]),
    ),
  afterLogin: (mayPublish) =>
    Object.fromEntries(
      TOOLS.map((tool) => [tool, [`ggen-market setup ${tool}`, (mayPublish ? DEPLOY : BUILD)[tool]]]),
    ),
  advice: (id) => [
    `(depend on ${MAVEN.nativeName(id)}:${baseVersionOf(id.version)}, after \`ggen-market setup\` with maven, gradle or sbt)`,
  ],
  ciSteps: {
    github: (url) => `
      - run: npm install --global ${url}/cli.tgz
      - run: ggen-market setup maven ${url}
      - run: mvn --batch-mode deploy`,
    gitlab: (url) => `
  id_tokens:
    GGEN_MARKET_ID_TOKEN:
      aud: ${url}
  script:
    - npm install --global ${url}/cli.tgz
    - ggen-market setup maven ${url}
    - mvn --batch-mode deploy`,
  },
  ciScripts,
  presets: Object.values(MAVEN_PRESETS),
  readDependency: (text) => ({
    requirement: text,
    notes: text === '*' ? ['managed by a parent or a BOM'] : [],
  }),
}

function snippets(name: string, exact: string): Record<string, string> {
  const { groupId, artifactId } = splitName(name)
  const version = baseVersionOf(exact)
  const elements = Object.entries({ groupId, artifactId, version }).map(
    ([key, value]) => `  <${key}>${value}</${key}>`,
  )
  return {
    maven: ['<dependency>', ...elements, '</dependency>'].join('\n'),
    gradle: `implementation("${name}:${version}")`,
    sbt: `libraryDependencies += "${groupId}" % "${artifactId}" % "${version}"`,
  }
}
