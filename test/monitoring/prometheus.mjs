// A Prometheus of a test's own, on a free port and with a temporary folder.
import { spawn, spawnSync } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { setTimeout as pause } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { freePorts } from '../chaos/node-facts.mjs'

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
export const ALERTS = join(root, 'deploy/monitoring/alerts.yaml')
const READY_MS = 30_000

/** @returns what this machine lacks, or undefined */
export function missingTools() {
  const missing = ['prometheus', 'promtool'].filter(
    (tool) => spawnSync(tool, ['--version']).error !== undefined,
  )
  return missing.length === 0 ? undefined : `${missing.join(' and ')} (on Debian: apt-get install prometheus)`
}

/** The names of all metrics in an expression. */
export function metricsIn(expression) {
  return new Set(expression.match(/\b(?:ggen|nodejs|process)_\w+|\bup\b/g))
}

export class Prometheus {
  #child
  #exited

  /** Reads the metrics of these nodes as `make cluster` users would, with the alerts of this checkout. */
  static async start(nodes, { intervalS }) {
    const folder = mkdtempSync(join(tmpdir(), 'ggen-prometheus-'))
    const [port] = await freePorts(1)
    const config = {
      global: { scrape_interval: `${intervalS}s`, evaluation_interval: `${intervalS}s` },
      rule_files: [ALERTS],
      scrape_configs: [
        {
          job_name: 'ggen-market',
          static_configs: nodes.map(({ id, http }) => ({ targets: [http], labels: { instance: id } })),
        },
      ],
    }
    // JSON is YAML too.
    writeFileSync(join(folder, 'prometheus.yml'), JSON.stringify(config))
    const prometheus = new Prometheus(folder, `127.0.0.1:${port}`)
    await prometheus.#ready()
    return prometheus
  }

  constructor(folder, address) {
    this.folder = folder
    this.address = address
    const flags = [
      `--config.file=${join(folder, 'prometheus.yml')}`,
      `--storage.tsdb.path=${join(folder, 'data')}`,
      `--web.listen-address=${address}`,
      '--log.level=warn',
    ]
    this.#child = spawn('prometheus', flags, { stdio: ['ignore', 'ignore', 'inherit'] })
    this.#exited = new Promise((resolve) => this.#child.once('exit', resolve))
    process.once('exit', () => this.#child.kill('SIGKILL'))
  }

  async #ready() {
    for (const deadline = Date.now() + READY_MS; ; await pause(50)) {
      const answer = await fetch(`http://${this.address}/-/ready`).catch(() => undefined)
      if (answer?.ok) return
      if (this.#child.exitCode !== null || Date.now() > deadline) throw new Error('prometheus did not start')
    }
  }

  /** The series that an expression has now. @throws if it is wrong */
  async query(expression) {
    return (await this.#get('query', { query: expression })).result
  }

  /** Its series between two times, in seconds since 1970, with a sample for each step. */
  async range(expression, { start, end, step }) {
    return (await this.#get('query_range', { query: expression, start, end, step })).result
  }

  /** All alert rules, with how their last evaluation went. */
  async rules() {
    const { groups } = await this.#get('rules', { type: 'alert' })
    return groups.flatMap(({ rules }) => rules)
  }

  async #get(what, parameters) {
    const answer = await fetch(`http://${this.address}/api/v1/${what}?${new URLSearchParams(parameters)}`)
    const { status, data, error } = await answer.json()
    if (status !== 'success') throw new Error(`${error}: ${parameters.query}`)
    return data
  }

  async close() {
    this.#child.kill('SIGKILL')
    await this.#exited
    rmSync(this.folder, { recursive: true, force: true })
  }
}
