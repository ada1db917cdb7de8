import { execFileSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { rootFile } from '../nodes.js'
import type { CorpusPackage } from './corpus.js'
import type { Engine } from './engine.js'
import { lineEngine } from './line-engine.js'

/** The last one that runs on Java 17. */
const VERSION = '9.12.3'
const JARS = ['lucene-core', 'lucene-analysis-common']

/**
 * Lucene, by the program Lucene.java. Needs Java and Maven.
 * @param folder where the first call puts its jars
 */
export function luceneEngine(packages: readonly CorpusPackage[], folder: string): Promise<Engine> {
  const jars = JARS.map((name) => join(folder, `${name}-${VERSION}.jar`))
  for (const [at, jar] of jars.entries())
    if (!existsSync(jar))
      execFileSync(
        'mvn',
        [
          '--batch-mode',
          '--quiet',
          '-Dstyle.color=never',
          'dependency:copy',
          `-DoutputDirectory=${folder}`,
          `-Dartifact=org.apache.lucene:${JARS[at]}:${VERSION}`,
        ],
        { stdio: ['ignore', 'ignore', 'inherit'] },
      )
  const source = fileURLToPath(rootFile('bench/search/Lucene.java'))
  return lineEngine('Lucene', packages, 'java', ['--class-path', jars.join(':'), source])
}
