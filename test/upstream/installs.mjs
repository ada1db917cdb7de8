// Runs package managers on a project, each in a folder of its own, and reads what they leave behind.
import { execFile } from 'node:child_process'
import { hash } from 'node:crypto'
import { copyFileSync, mkdirSync, readFileSync, readlinkSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { readdir, rm } from 'node:fs/promises'
import { basename, join, relative } from 'node:path'
import { promisify } from 'node:util'

const run = promisify(execFile)
const COMMAND_MS_MAX = 20 * 60_000
/** Files in node_modules that a package manager writes for itself. They name the registry, and some the time of the install. */
const STATE_FILE = /^node_modules\/(\.[^/]+|\.pnpm\/lock\.yaml)$/
const INSTALL_TIME = /^.*prunedAt.*$/m
/** pnpm notes here when files of the project were last changed. */
const FILE_TIMES = /^node_modules\/\.pnpm-workspace-state/

/** How each package manager installs, with and without the lock file that it made before. `npm ci` always has that of the project. */
export const MANAGERS = {
  'npm ci': { lock: 'package-lock.json', program: () => ['npm'], install: () => ['ci'] },
  npm: {
    lock: 'package-lock.json',
    program: () => ['npm'],
    install: (locked) => [locked ? 'ci' : 'install'],
  },
  pnpm: {
    lock: 'pnpm-lock.yaml',
    program: (tools) => [`${tools}/.bin/pnpm`],
    install: (locked) => [
      'install',
      '--ignore-scripts',
      locked ? '--frozen-lockfile' : '--no-frozen-lockfile',
    ],
  },
  'yarn 1': {
    lock: 'yarn.lock',
    program: (tools) => ['node', `${tools}/yarn1/bin/yarn.js`],
    install: (locked) => [
      'install',
      '--no-progress',
      '--ignore-engines',
      '--ignore-scripts',
      ...(locked ? ['--frozen-lockfile'] : []),
    ],
  },
  'yarn 4': {
    lock: 'yarn.lock',
    program: (tools) => ['node', `${tools}/@yarnpkg/cli-dist/bin/yarn.js`],
    install: (locked) => ['install', locked ? '--immutable' : '--no-immutable'],
  },
  bun: {
    lock: 'bun.lock',
    program: (tools) => [`${tools}/.bin/bun`],
    install: (locked) => ['install', '--ignore-scripts', ...(locked ? ['--frozen-lockfile'] : [])],
  },
}

/** A project for one package manager. A registry is `{ url, token }`, without a token if anybody can read. */
export class Project {
  /**
   * @param source folder with the package.json and package-lock.json that name the dependencies
   * @param tools folder with the modules of the package managers
   */
  constructor(source, tools, folder, manager) {
    Object.assign(this, { source, tools, folder, manager })
  }

  /**
   * Installs into an empty folder, with empty caches.
   * @param lock the lock file of an earlier result, which must be used as it is
   * @returns the lock file, and each installed file by its path. Both have REGISTRY for the address
   */
  async install(registry, lock) {
    const { lock: lockName, install } = MANAGERS[this.manager]
    this.reset()
    const lockPath = join(this.folder, lockName)
    if (lock !== undefined) writeFileSync(lockPath, lock.replaceAll('REGISTRY', registry.url))
    const beganMs = performance.now()
    await this.run(registry, install(lock !== undefined))
    const tookMs = performance.now() - beganMs
    const anywhere = (text) => text.replaceAll(registry.url, 'REGISTRY')
    const result = {
      lock: anywhere(readFileSync(lockPath, 'utf8')),
      tree: await this.#tree(anywhere),
      tookMs,
    }
    for (const name of Object.keys(this.#manifest().dependencies))
      statSync(join(this.folder, 'node_modules', name, 'package.json'))
    await rm(this.folder, { recursive: true })
    return result
  }

  /** Returns `npm view --json` of all versions of these packages, by name. As workspaces, they take one process instead of one each. */
  async view(registry, packages) {
    this.reset()
    writeFileSync(join(this.folder, 'package.json'), JSON.stringify({ workspaces: ['named/*'] }))
    for (const [at, name] of [...packages.keys()].entries()) {
      mkdirSync(join(this.folder, `named/${at}`), { recursive: true })
      writeFileSync(join(this.folder, `named/${at}/package.json`), JSON.stringify({ name }))
    }
    // A range has only the pre-releases that it names. With `>=0.0.0` in it, semver would drop them.
    const prereleases = [...packages.values()].flatMap((versions) =>
      [...versions.keys()].filter((each) => each.includes('-')),
    )
    const range = ['>=0.0.0 <1.0.0', '>=1.0.0', ...prereleases].join(' || ')
    const { stdout } = await this.run(registry, ['view', `.@${range}`, '--workspaces', '--json'])
    return JSON.parse(stdout.replaceAll(registry.url, 'REGISTRY'))
  }

  /** Leaves only the files of the project in its folder. */
  reset() {
    rmSync(this.folder, { recursive: true, force: true })
    mkdirSync(join(this.folder, 'home'), { recursive: true })
    const manifest = this.#manifest()
    const { overrides } = manifest
    writeFileSync(join(this.folder, 'package.json'), JSON.stringify({ ...manifest, resolutions: overrides }))
    writeFileSync(join(this.folder, 'pnpm-workspace.yaml'), JSON.stringify({ overrides }))
    if (this.manager === 'npm ci')
      copyFileSync(join(this.source, 'package-lock.json'), join(this.folder, 'package-lock.json'))
  }

  async run({ url, token }, args) {
    const login =
      token === undefined ? '' : `${url.replace('http:', '')}/:_authToken=${token}\nalways-auth=true\n`
    writeFileSync(join(this.folder, '.npmrc'), `registry=${url}/\n${login}`)
    const home = join(this.folder, 'home')
    const { PATH, TMPDIR = '/tmp' } = process.env
    const env = {
      PATH,
      TMPDIR,
      HOME: home,
      CI: '1',
      no_proxy: 'localhost,127.0.0.1',
      npm_config_cache: join(home, 'npm'),
      npm_config_store_dir: join(home, 'pnpm'),
      npm_config_ignore_scripts: 'true',
      npm_config_audit: 'false',
      npm_config_fund: 'false',
      npm_config_update_notifier: 'false',
      YARN_CACHE_FOLDER: join(home, 'yarn'),
      YARN_ENABLE_GLOBAL_CACHE: '0',
      YARN_ENABLE_TELEMETRY: '0',
      YARN_NPM_REGISTRY_SERVER: url,
      YARN_UNSAFE_HTTP_WHITELIST: 'localhost',
      ...(token !== undefined && { YARN_NPM_AUTH_TOKEN: token, YARN_NPM_ALWAYS_AUTH: '1' }),
      YARN_NODE_LINKER: 'node-modules',
      YARN_ENABLE_SCRIPTS: '0',
      BUN_INSTALL_CACHE_DIR: join(home, 'bun'),
      DO_NOT_TRACK: '1',
    }
    const [program, ...first] = MANAGERS[this.manager].program(this.tools)
    const options = { cwd: this.folder, env, timeout: COMMAND_MS_MAX, maxBuffer: 1 << 28 }
    return run(program, [...first, ...args], options).catch((error) => {
      const said = `${error.stdout}${error.stderr}`.trimEnd().split('\n').slice(-25).join('\n  ')
      throw new Error(`${this.manager}: ${args.join(' ')} failed in ${basename(this.source)}:\n  ${said}`)
    })
  }

  #manifest() {
    const { dependencies, devDependencies, overrides } = JSON.parse(
      readFileSync(join(this.source, 'package.json'), 'utf8'),
    )
    return { name: 'app', version: '1.0.0', private: true, dependencies, devDependencies, overrides }
  }

  /** Yields for each folder: the flaky upstream is in this process, and another install waits for it. */
  async #tree(anywhere) {
    const tree = {}
    const walk = async (folder) => {
      for (const entry of await readdir(folder, { withFileTypes: true })) {
        const full = join(folder, entry.name)
        const path = relative(this.folder, full)
        if (FILE_TIMES.test(path)) continue
        if (entry.isDirectory()) await walk(full)
        else if (entry.isSymbolicLink()) tree[path] = `link to ${readlinkSync(full)}`
        else if (STATE_FILE.test(path))
          tree[path] = anywhere(readFileSync(full, 'utf8')).replace(INSTALL_TIME, '')
        else tree[path] = `${statSync(full).mode.toString(8)} ${hash('sha1', readFileSync(full))}`
      }
    }
    await walk(join(this.folder, 'node_modules'))
    return tree
  }
}
