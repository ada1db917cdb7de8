// Settings as people have them. OLD stands for the address of their old registry, and SECRET for its password.
// A path that begins with ~ is in the home folder. `uses` is what the tool does after `setup`, and `says` what `setup` must print.

const PROJECT =
  '[project]\nname = "app"\nversion = "1.0"\nrequires-python = ">=3.9"\ndependencies = ["acme-core"]\n'

/** As Notepad saves a file. */
const fromWindows = (text) => `\ufeff${text.replaceAll('\n', '\r\n')}`

const NPMRC_TOOLS = ['npm', 'pnpm', 'yarn1', 'bun']

const npm = [
  ...NPMRC_TOOLS.flatMap((tool) => [
    {
      tool,
      about: 'an old registry with its login, a comment, CRLF and a BOM',
      files: {
        '.npmrc': fromWindows('; ours\nregistry=OLD/ ; the mirror\nfund=false\n'),
        '~/.npmrc': fromWindows('OLD_HOST/:_authToken=SECRET\n# mine\n'),
      },
      uses: 'only',
      says: 'The old file is kept',
    },
    {
      tool,
      about: 'a token without an address',
      files: { '.npmrc': 'registry=OLD/\nalways-auth=true\n', '~/.npmrc': '_authToken=SECRET\n' },
      uses: 'not',
      says: '_authToken in ~/.npmrc',
    },
    {
      tool,
      about: "the scope in the user's file",
      files: { '~/.npmrc': '@acme:registry=OLD/\n' },
      flags: ['--scope', '@acme'],
      uses: 'only',
    },
    {
      tool,
      about: 'a lock of the old registry',
      files: { '.npmrc': 'registry=OLD/\n' },
      hasLock: true,
      uses: 'only',
    },
    {
      tool,
      about: 'a lock of a registry with another layout',
      files: { '.npmrc': 'registry=OLD/\n' },
      hasLock: true,
      oldArchive: '/download/@acme/core/1.0.0/abcdef.tgz',
      uses: 'only',
    },
    {
      tool,
      about: 'a project beside the members of a workspace',
      files: {
        'package.json': '{"private": true, "workspaces": ["packages/*"]}',
        'examples/a/package.json': '{}',
      },
      folder: 'examples/a',
      uses: 'only',
      says: 'changed ~/project/examples/a/.npmrc',
    },
  ]),
  ...[
    ['npm', 'NPM_CONFIG_REGISTRY'],
    ['pnpm', 'pnpm_config_registry'],
    ['yarn1', 'YARN_REGISTRY'],
    ['yarn1', 'npm_config_registry'],
    ['bun', 'BUN_CONFIG_REGISTRY'],
    ['bun', 'npm_config_registry'],
    ['yarn', 'YARN_NPM_REGISTRY_SERVER'],
  ].map(([tool, name]) => ({
    tool,
    about: name,
    env: { [name]: 'OLD/' },
    uses: 'not',
    says: `${name} in your`,
  })),
  { tool: 'pnpm', about: "npm's variable", env: { npm_config_registry: 'OLD/' }, uses: 'only' },
  {
    tool: 'npm',
    about: 'another scope, and another registry to publish to',
    files: {
      '~/.npmrc': '@icons:registry=OLD/\n',
      'package.json': '{"name": "app", "publishConfig": {"registry": "OLD/"}}',
    },
    uses: 'only',
    says: /@icons:registry in ~\/.npmrc.*publishConfig.registry/s,
  },
  {
    tool: 'pnpm',
    about: 'a registry in the workspace file',
    files: { 'pnpm-workspace.yaml': fromWindows('# ours\nregistry: OLD/\n') },
    uses: 'not',
    says: 'registry in ~/project/pnpm-workspace.yaml',
  },
  {
    tool: 'pnpm',
    about: 'the scope in the workspace file',
    files: { 'pnpm-workspace.yaml': 'registries:\n  "@acme": OLD/\n' },
    flags: ['--scope', '@acme'],
    uses: 'not',
    says: 'registries.@acme in',
  },
  { tool: 'yarn1', about: 'a registry in .yarnrc', files: { '.yarnrc': 'registry "OLD/"\n' }, uses: 'only' },
  {
    tool: 'yarn1',
    about: 'a flag in .yarnrc',
    files: { '.yarnrc': '--registry "OLD/"\n' },
    uses: 'not',
    says: '--registry in ~/project/.yarnrc',
  },
  {
    tool: 'bun',
    about: 'a registry in bunfig.toml',
    files: { 'bunfig.toml': '[install]\nregistry = { url = "OLD/", token = "SECRET" }\n' },
    uses: 'not',
    says: 'install.registry in ~/project/bunfig.toml',
  },
  {
    tool: 'bun',
    about: "the scope in the user's bunfig",
    files: { '~/.bunfig.toml': '[install.scopes]\nacme = "OLD/"\n' },
    flags: ['--scope', '@acme'],
    uses: 'not',
    says: 'install.scopes.acme in ~/.bunfig.toml',
  },
  {
    tool: 'yarn',
    about: 'an old registry with its login, a comment, CRLF and a BOM',
    files: {
      '.yarnrc.yml': fromWindows('# ours\nnpmRegistryServer: "OLD" # the mirror\nnodeLinker: node-modules\n'),
      '~/.yarnrc.yml': fromWindows('npmRegistries:\n  "OLD":\n    npmAuthToken: SECRET\n'),
    },
    uses: 'only',
  },
  {
    tool: 'yarn',
    about: 'a token of the scope',
    files: {
      '.yarnrc.yml': 'unsafeHttpWhitelist: [127.0.0.1]\n',
      '~/.yarnrc.yml': 'npmScopes:\n  acme:\n    npmRegistryServer: OLD\n    npmAuthToken: SECRET\n',
    },
    flags: ['--scope', '@acme'],
    uses: 'not',
    says: 'npmScopes.acme.npmAuthToken in ~/.yarnrc.yml',
  },
]

const MEMBER = {
  'package.json': '{"private": true, "workspaces": ["packages/*"]}',
  'packages/a/package.json': '{"name": "a", "version": "1.0.0"}',
  'packages/a/.npmrc': 'registry=OLD/\n',
}

npm.push(
  { tool: 'npm', about: 'the file of a member', files: MEMBER, folder: 'packages/a', uses: 'only' },
  {
    tool: 'yarn1',
    about: 'the file of a member',
    files: MEMBER,
    folder: 'packages/a',
    uses: 'not',
    says: 'packages/a/.npmrc wins',
  },
  {
    tool: 'npm',
    about: "a token in the project's file, from a variable that is not set",
    files: { '.npmrc': `OUR_HOST/npm/:_authToken=\${NPM_TOKEN}\n` },
    uses: 'only',
    says: 'wins over your token',
    failsCheck: true,
  },
)

const cargo = [
  {
    tool: 'cargo',
    about: 'other registries, a comment, CRLF and a BOM',
    files: {
      '.cargo/config.toml': fromWindows('# ours\n[registries]\nold = { index = "sparse+OLD/" }\n'),
      '~/.cargo/credentials.toml': fromWindows('[registries.old]\ntoken = "SECRET"\n'),
    },
    uses: 'only',
  },
  {
    tool: 'cargo',
    about: 'its variable',
    env: { CARGO_REGISTRIES_GGEN_MARKET_INDEX: 'sparse+OLD/' },
    uses: 'not',
    says: 'CARGO_REGISTRIES_GGEN_MARKET_INDEX in your',
  },
  {
    tool: 'cargo',
    about: 'the token of another registry under the same name, and no new one',
    files: {
      '~/.cargo/config.toml': '[registries.ggen-market]\nindex = "sparse+OLD/"\n',
      '~/.cargo/credentials.toml': '[registries.ggen-market]\ntoken = "SECRET"\n',
    },
    getsNoToken: true,
    uses: 'only',
    says: 'The old file is kept',
  },
]

const pip = [
  {
    about: 'an old index with its password, a comment, CRLF and a BOM',
    files: {
      '~/.config/pip/pip.conf': fromWindows(
        '# ours\n[global]\ntimeout = 9\n[install]\nindex-url = OLD_LOGIN/\n',
      ),
      '~/.netrc': fromWindows('machine git.example.org\n  login me\n  password SECRET\n'),
    },
    uses: 'only',
  },
  {
    about: 'an extra index in the older file',
    files: { '~/.pip/pip.conf': '[global]\nextra-index-url =\n  OLD_LOGIN/\n' },
    uses: 'also',
    says: '~/.pip/pip.conf also has extra-index-url',
  },
  {
    about: 'a section for installs in the older file',
    files: { '~/.pip/pip.conf': '[install]\nindex-url = OLD/\n' },
    uses: 'not',
    says: 'index-url in ~/.pip/pip.conf',
  },
  {
    about: 'PIP_INDEX_URL',
    env: { PIP_INDEX_URL: 'OLD_LOGIN/' },
    uses: 'not',
    says: 'PIP_INDEX_URL in your',
  },
  { about: 'PIP_FIND_LINKS', env: { PIP_FIND_LINKS: 'OLD/' }, uses: 'also', says: 'has PIP_FIND_LINKS' },
  {
    about: 'an extra index in a file that requirements.txt includes',
    files: {
      'requirements.txt': '-r lists/base.txt\n',
      'lists/base.txt': '--extra-index-url OLD/\nacme-core\n',
    },
    uses: 'also',
    says: 'base.txt also has --extra-index-url',
  },
].map((each) => ({ tool: 'pip', ...each }))

const uv = [
  {
    about: 'a default index, a comment, CRLF and a BOM',
    files: {
      'pyproject.toml': fromWindows(
        `${PROJECT}\n[[tool.uv.index]] # ours\nname = "old"\nurl = "OLD_LOGIN/"\ndefault = true\n`,
      ),
    },
    uses: 'only',
  },
  { about: 'the older setting', files: { 'uv.toml': 'index-url = "OLD/"\n' }, uses: 'only' },
  {
    about: "a default index in the user's file",
    files: { '~/.config/uv/uv.toml': '[[index]]\nurl = "OLD/"\ndefault = true\n' },
    uses: 'only',
  },
  {
    about: "an index in the user's file",
    files: { '~/.config/uv/uv.toml': '[[index]]\nname = "old"\nurl = "OLD/"\n' },
    uses: 'also',
    says: '~/.config/uv/uv.toml also has the index old',
  },
  {
    about: 'UV_DEFAULT_INDEX',
    env: { UV_DEFAULT_INDEX: 'OLD/' },
    uses: 'not',
    says: 'UV_DEFAULT_INDEX in your',
  },
  {
    about: 'a section for uv pip',
    files: { 'uv.toml': '[pip]\nindex-url = "OLD/"\n' },
    command: 'uv pip compile requirements.txt',
    uses: 'only',
  },
  {
    about: 'UV_INDEX_URL',
    command: 'uv pip compile requirements.txt',
    env: { UV_INDEX_URL: 'OLD/' },
    uses: 'not',
    says: 'UV_INDEX_URL in your',
  },
  {
    about: 'the token of PyPI in a variable',
    files: { 'uv.toml': 'index-url = "OLD/"\n' },
    env: { UV_PUBLISH_TOKEN: 'SECRET' },
    uses: 'not',
    says: 'UV_PUBLISH_TOKEN',
  },
].map((each) => ({ tool: 'uv', ...each }))

const source = (tool, name, more = '') =>
  `${PROJECT}\n[[tool.${tool}.source]] # ours\nname = "${name}"\nurl = "OLD/"\n${more}`

const poetryAndPdm = [
  {
    tool: 'poetry',
    about: 'an explicit source, a comment, CRLF and a BOM',
    files: {
      'pyproject.toml': fromWindows(source('poetry', 'old', 'priority = "explicit"\n')),
      '~/.config/pypoetry/auth.toml': fromWindows('[http-basic.old]\nusername = "me"\npassword = "SECRET"\n'),
    },
    uses: 'only',
  },
  {
    tool: 'poetry',
    about: 'a primary source',
    files: { 'pyproject.toml': source('poetry', 'old') },
    uses: 'also',
    says: 'also has the index old',
  },
  {
    tool: 'poetry',
    about: 'the token of another registry under the same name, and no new one',
    files: {
      '~/.config/pypoetry/config.toml': '[repositories.ggen-market]\nurl = "OLD/"\n',
      '~/.config/pypoetry/auth.toml':
        '[http-basic.ggen-market]\nusername = "__token__"\npassword = "SECRET"\n',
    },
    getsNoToken: true,
    uses: 'only',
  },
  {
    tool: 'pdm',
    about: 'an old source, a comment, CRLF and a BOM',
    files: { 'pyproject.toml': fromWindows(source('pdm', 'pypi')) },
    uses: 'only',
  },
  {
    tool: 'pdm',
    about: "a password in the project's settings",
    files: {
      'pyproject.toml': source('pdm', 'pypi'),
      'pdm.toml': '[pypi]\nusername = "me"\npassword = "SECRET"\n',
    },
    uses: 'not',
    says: 'pypi.password in ~/project/pdm.toml',
  },
  {
    tool: 'pdm',
    about: "an index in the user's settings",
    files: { '~/.config/pdm/config.toml': '[pypi.old]\nurl = "OLD/"\n' },
    uses: 'also',
    says: 'also has the index old',
  },
]

const twine = [
  {
    about: 'other servers, a comment, CRLF and a BOM',
    files: {
      '~/.pypirc': fromWindows(
        '# mine\n[distutils]\nindex-servers =\n  old\n\n[old]\nrepository = OLD/\npassword = SECRET\n',
      ),
    },
    uses: 'only',
  },
  {
    about: 'TWINE_REPOSITORY_URL',
    env: { TWINE_REPOSITORY_URL: 'OLD/', TWINE_USERNAME: 'me' },
    uses: 'not',
    says: 'TWINE_REPOSITORY_URL in your',
  },
].map((each) => ({ tool: 'twine', ...each }))

export const CASES = [...npm, ...cargo, ...pip, ...uv, ...poetryAndPdm, ...twine]

const PACKAGE_JSON = { 'package.json': '{"name": "app", "version": "1.0.0", "license": "MIT"}' }
const CRATE = {
  'Cargo.toml':
    '[package]\nname = "app"\nedition = "2021"\n\n[dependencies]\nacme-core = { version = "1", registry = "ggen-market" }\n',
  'src/lib.rs': '',
}
const PYTHON = { 'pyproject.toml': PROJECT, 'requirements.txt': 'acme-core\n' }

/** The project of each tool, and the command with which it asks a registry. */
export const TOOLS = {
  npm: { files: PACKAGE_JSON, command: 'npm install @acme/core --no-audit', fromLock: 'npm ci --no-audit' },
  pnpm: { files: PACKAGE_JSON, command: 'pnpm add @acme/core', fromLock: 'pnpm install --frozen-lockfile' },
  yarn1: { files: PACKAGE_JSON, command: 'yarn add @acme/core', fromLock: 'yarn install --frozen-lockfile' },
  yarn: { files: PACKAGE_JSON, command: 'yarn add @acme/core' },
  bun: { files: PACKAGE_JSON, command: 'bun add @acme/core', fromLock: 'bun install --frozen-lockfile' },
  cargo: { files: CRATE, command: 'cargo generate-lockfile' },
  pip: { files: PYTHON, command: 'pip install --dry-run --no-input --requirement requirements.txt' },
  uv: { files: PYTHON, command: 'uv lock' },
  poetry: { files: PYTHON, command: 'poetry lock --no-interaction' },
  pdm: { files: PYTHON, command: 'pdm lock' },
  twine: { files: {}, command: 'twine upload --non-interactive -r ggen-market ../*.whl' },
}
