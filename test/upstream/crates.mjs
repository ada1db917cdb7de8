// Crates of one cluster through another one, with the real cargo. crates.io is never asked.
import { execFileSync } from 'node:child_process'
import { mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { runMarket, startCluster } from './claimed-cluster.mjs'

/** @param folder for everything that this makes */
export async function tryCrates(folder) {
  const [behind, front] = [await startCluster(1), await startCluster()]
  try {
    const [home, app] = ['home', 'app'].map((name) => join(folder, name))
    mkdirSync(home, { recursive: true })
    const cargo = (where, ...args) =>
      execFileSync('cargo', args, {
        cwd: where,
        encoding: 'utf8',
        stdio: ['ignore', 'pipe', 'pipe'],
        env: { ...process.env, CARGO_HOME: home, no_proxy: 'localhost,127.0.0.1' },
      })
    const setUp = ({ gateways, env }, cwd) =>
      runMarket(['setup', 'cargo', gateways[0]], { cwd, env: { ...env, CARGO_HOME: home } })
    for (const name of ['T-Dep', 't-lib']) {
      cargo(folder, 'new', '-q', '--vcs', 'none', '--lib', name)
      const crate = join(folder, name)
      const manifest = join(crate, 'Cargo.toml')
      const needs = name === 't-lib' ? 'T-Dep = { version = "0.1", registry = "ggen-market" }\n' : ''
      const facts = 'description = "d"\nlicense = "MIT"\npublish = ["ggen-market"]\n'
      writeFileSync(
        manifest,
        readFileSync(manifest, 'utf8')
          .replace('[dependencies]', `[dependencies]\n${needs}`)
          .replace(/^version.*\n/m, (line) => line + facts),
      )
      await setUp(behind, crate)
      cargo(crate, 'publish', '--no-verify', '--allow-dirty')
    }
    const index = `${behind.gateways[0]}/cargo/index`
    await front.market('upstream', 'add', 'behind', index, '--cargo', '--private-network')
    await front.market('upstream', 'rule', 'licenses', '--licenses', 'MIT,ISC')
    cargo(folder, 'new', '-q', '--vcs', 'none', 'app')
    await setUp(front, app)
    cargo(app, 'add', 't-lib')
    cargo(app, 'build')
    const lock = readFileSync(join(app, 'Cargo.lock'), 'utf8')
    if (!lock.includes('registry+https://github.com/rust-lang/crates.io-index'))
      throw new Error(`the lock file names the registry, not crates.io:\n${lock}`)
    console.log('cargo builds with crates of another cluster; its lock file would also do with crates.io')

    await behind.cluster.close()
    for (const gone of [join(home, 'registry'), join(app, 'target')])
      rmSync(gone, { recursive: true, force: true })
    cargo(app, 'build', '--locked')
    console.log('  and again after that cluster has ended')
  } finally {
    await behind.cluster.close()
    await front.cluster.close()
  }
}
