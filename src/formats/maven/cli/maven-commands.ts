import { LockProblem } from '../../../cli/audit/lock-reader.js'
import type { FormatCommands } from '../../../cli/format-commands.js'
import { gradleFiles } from './gradle-files.js'
import { GRADLE_LOCK_NAMES, isGradleLock, readGradleLock } from './gradle-lock.js'
import { mavenFiles } from './maven-settings.js'
import { sbtFiles } from './sbt-files.js'

/** All downloads of these tools come from the registry then, so it needs upstreams. */
const MAVEN_TOOLS = { maven: mavenFiles, gradle: gradleFiles, sbt: sbtFiles }

/** It has no publisher: its build tools deploy over HTTP. */
export const MAVEN_COMMANDS: FormatCommands = {
  setup: {
    tools: ['maven', 'gradle', 'sbt'],
    sharing: ['maven', 'gradle', 'sbt'],
    paths: ['/maven'],
    needsUpstream: true,
    // Their settings are the user's. The project is only read for the repositories that it names.
    manifest: 'pom.xml',
    workspaceMembers: () => undefined,
    files: (place, tool) => MAVEN_TOOLS[tool as keyof typeof MAVEN_TOOLS](place),
  },
  locks: {
    names: GRADLE_LOCK_NAMES,
    recognizes: (_, text) => isGradleLock(text),
    read(path, text) {
      const used = readGradleLock(text)
      if (used === undefined) throw new LockProblem('a line is not GROUP:ARTIFACT:VERSION')
      return { path, own: [], used, leftOut: 0 }
    },
  },
  source: {
    open: async (base, token) => (await import('./maven-source.js')).openMavenSource(base, token),
    openListed: async (server, files) =>
      (await import('./maven-source.js')).openListedMavenSource(server, files),
    readsFolders: true,
    publicNames: [
      'junit:junit',
      'org.slf4j:slf4j-api',
      'commons-io:commons-io',
      'com.google.guava:guava',
      'org.ow2.asm:asm',
      'org.apache:apache',
      'org.apache.commons:commons-lang3',
      'org.codehaus.plexus:plexus-utils',
    ],
  },
}
