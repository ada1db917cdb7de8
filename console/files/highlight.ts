import { runInNewContext } from 'node:vm'
import core from 'highlight.js/lib/core'
import bash from 'highlight.js/lib/languages/bash'
import c from 'highlight.js/lib/languages/c'
import cpp from 'highlight.js/lib/languages/cpp'
import css from 'highlight.js/lib/languages/css'
import diff from 'highlight.js/lib/languages/diff'
import dockerfile from 'highlight.js/lib/languages/dockerfile'
import go from 'highlight.js/lib/languages/go'
import ini from 'highlight.js/lib/languages/ini'
import java from 'highlight.js/lib/languages/java'
import javascript from 'highlight.js/lib/languages/javascript'
import json from 'highlight.js/lib/languages/json'
import makefile from 'highlight.js/lib/languages/makefile'
import markdown from 'highlight.js/lib/languages/markdown'
import protobuf from 'highlight.js/lib/languages/protobuf'
import python from 'highlight.js/lib/languages/python'
import ruby from 'highlight.js/lib/languages/ruby'
import rust from 'highlight.js/lib/languages/rust'
import sql from 'highlight.js/lib/languages/sql'
import typescript from 'highlight.js/lib/languages/typescript'
import xml from 'highlight.js/lib/languages/xml'
import yaml from 'highlight.js/lib/languages/yaml'
import { FILE_LIMITS } from './limits.js'
import { processorMs, withProcessorTime } from './processor-time.js'

const LANGUAGES = {
  bash,
  c,
  cpp,
  css,
  diff,
  dockerfile,
  go,
  ini,
  java,
  javascript,
  json,
  makefile,
  markdown,
  protobuf,
  python,
  ruby,
  rust,
  sql,
  typescript,
  xml,
  yaml,
}

function newHighlighter() {
  const made = core.newInstance()
  for (const [name, language] of Object.entries(LANGUAGES)) made.registerLanguage(name, language)
  made.registerAliases(['shell', 'console'], { languageName: 'bash' })
  return made
}

let highlighter = newHighlighter()

/** Returns the language of a file by its ending, or by its name, as for `Makefile`. */
export function languageOf(path: string): string | undefined {
  const ending =
    path
      .replace(/\.orig$/, '')
      .split(/[./]/)
      .at(-1) ?? ''
  return highlighter.getLanguage(ending) && ending
}

export function escaped(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
}

/**
 * Returns the HTML of code. It has syntax colours if the language is known and they are ready in time.
 * @param untilMs on the clock of {@link processorMs}
 */
export function highlighted(code: string, language: string | undefined, untilMs: number): string {
  const leftMs = Math.floor(untilMs - processorMs())
  if (
    !language ||
    !highlighter.getLanguage(language) ||
    leftMs < 1 ||
    code.length > FILE_LIMITS.colouredLengthMax
  )
    return escaped(code)
  return withProcessorTime(leftMs, (timeoutMs) => tryHighlight(code, language, timeoutMs)) ?? escaped(code)
}

/** Returns undefined after the timeout. */
function tryHighlight(code: string, language: string, timeoutMs: number): string | undefined {
  try {
    // Nothing else interrupts a regular expression.
    const run = () => highlighter.highlight(code, { language, ignoreIllegals: true }).value
    return runInNewContext('run()', { run }, { timeout: timeoutMs })
  } catch (error) {
    // It may have stopped in the middle of compiling a language.
    highlighter = newHighlighter()
    return (error as NodeJS.ErrnoException).code === 'ERR_SCRIPT_EXECUTION_TIMEOUT'
      ? undefined
      : escaped(code)
  }
}
