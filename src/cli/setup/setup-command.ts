import { Argument, InvalidArgumentError } from 'commander'
import { readPublicUrl } from '../../config/gateway-setting.js'
import { Refusal } from '../../config/setting.js'
import { FORMATS } from '../../format/format.js'
import { isOpenUrl, isUrl } from '../../model/address.js'
import { hasReason, MarketplaceError } from '../../model/error.js'
import { bareNamespace } from '../../model/typed-namespace.js'
import { type AddCommand, example } from '../add-command.js'
import { CommandContext, signerOfToken } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'
import { home, userFolder } from '../user-folder.js'
import { replacesCratesIo } from './cargo-source-replacement.js'
import { authorityFor, defaultUrl, URL_DEFAULT, warningAboutDefault } from './default-address.js'
import { readImageLogin, writeImageLogin } from './image-login.js'
import {
  IMAGE_TOOLS,
  type ImageTool,
  imageLogin,
  imageNotes,
  isImageTool,
  LOGIN_SHARED_WITH,
  loginCommand,
} from './image-tools.js'
import { projectFolder, usesOldPnpm, usesYarn1 } from './project-folder.js'
import { copyIfReplaced } from './replaced-files.js'
import { editFile, linesOf, readSetting, type SettingsFile } from './settings-file.js'
import {
  formatOfTool,
  SETUPS,
  TOOLS,
  type Tool,
  type ToolFiles,
  type ToolPlace,
  toolFiles,
} from './tool-files.js'
import { findSigner, findToolToken, type ToolToken } from './tool-token.js'

interface SetupOptions {
  readonly scope?: string
  readonly token?: string
  readonly print?: boolean
  readonly allCrates?: boolean
}

const FOR_TOKEN = 'for TOKEN, use what `ggen-market token create --role publisher` prints'

/** `ggen-market setup` */
export const setupCommand: AddCommand = (parent, context) => {
  parent
    .command('setup')
    .summary('Point npm, cargo, pip, docker or another tool at a registry')
    .description(
      'Point npm, pnpm, yarn, bun, cargo, pip, uv, poetry, pdm or twine at a registry, in this project.\n\n' +
        'The address goes into a file of the project, which you can commit. A token goes into your own file.\n\n' +
        'pip and twine have no such file, so they are set up for your user. With --ca, pip, poetry and twine trust that CA.\n\n' +
        'docker, podman and helm are logged in for your user, through their credential helper if they have one.\n\n' +
        'yarn1 is yarn 1. If the project has its lock file, yarn means the same.',
    )
    .addArgument(toolArgument())
    .argument('[url]', `Address of the registry (default: that of \`login\`, else ${URL_DEFAULT})`)
    .option('--scope <scope>', 'Use the registry for one scope of npm only, such as @acme')
    .option('--token <token>', 'Use this token (default: a new one, which can publish for 90 days)')
    .option(
      '--all-crates',
      'Let cargo take the crates of crates.io through the registry too (default: if it has an upstream for them)',
    )
    .option('--print', 'Print the lines and write nothing')
    .addHelpText(
      'after',
      example(
        'setup npm',
        'setup pnpm https://packages.example.org --scope @acme',
        'setup cargo --print',
        'setup uv',
        'setup docker',
      ),
    )
    .action((tool: Tool | ImageTool, url: string | undefined, options: SetupOptions, command) =>
      isImageTool(tool)
        ? logIn(context(command), tool, url, options)
        : setup(context(command), tool, url, options),
    )
}

function toolArgument(): Argument {
  const argument = new Argument('<tool>', 'Tool to set up').choices([...TOOLS, ...IMAGE_TOOLS])
  const { parseArg } = argument
  return argument.argParser((tool, before) => {
    const other = LOGIN_SHARED_WITH.get(tool)
    if (other === undefined) return parseArg?.(tool, before)
    throw new InvalidArgumentError(`${tool} uses the login of ${other}: run \`ggen-market setup ${other}\``)
  })
}

async function setup(
  configured: CommandContext,
  named: Tool,
  given: string | undefined,
  options: SetupOptions,
): Promise<void> {
  const { env, workFolder } = configured.shell
  const project = projectFolder(workFolder, named)
  const tool = named === 'yarn' && usesYarn1(project) ? 'yarn1' : named
  const url = gatewayUrl(given ?? (await defaultUrl(configured, tool)))
  const scope = options.scope === undefined ? undefined : npmScope(options.scope, tool)
  if (options.token !== undefined) signerOfToken(options.token, '--token')
  const context = await registryAt(configured, url, given !== undefined, options)
  const isForAllCrates = await replacesCratesIo(context, tool, options.allCrates)
  const isOldPnpm = tool === 'pnpm' && usesOldPnpm(project, env)
  const place = {
    url,
    scope,
    project,
    home: home(),
    env,
    isForAllCrates,
    isOldPnpm,
    ...authorityFor(configured, url),
  }
  const files = toolFiles(tool, place)
  if (options.print) return print(context, tool, files, options.token)
  const warning = given === undefined ? await warningAboutDefault(configured, tool, place, files) : undefined
  if (warning !== undefined && !context.output.json) context.output.note(`warning: ${warning}`)
  // The address comes first: without it, the next `npm publish` would go to the public registry.
  const all = await editAll(context, [...files.project, ...files.user])
  const token = await tokenFor(context, tool, place, options.token).catch((error) => {
    if (!context.output.json) context.output.note(`${tool} uses ${files.registry} now, but has no new token`)
    throw error
  })
  if (token.text !== undefined) all.push(...(await editAll(context, tokenFiles(files, token.text))))
  // twine has the address and the token in one file.
  const edited = all.filter(
    ({ path, outcome }, at) =>
      outcome === 'refused' ||
      !all.some(
        (other, there) =>
          other.path === path && (other.outcome === outcome ? there > at : other.outcome === 'changed'),
      ),
  )
  const refused = edited.filter(({ outcome }) => outcome === 'refused')
  const uses = refused.some(({ file }) => !file.isSecret) ? 'does not yet use' : 'uses'
  context.output.result(
    {
      tool,
      registry: files.registry,
      files: edited.map(({ file, path, outcome }) => ({
        path,
        outcome,
        ...(outcome === 'refused' && { lines: linesOf(file), conflict: file.conflict }),
      })),
      hasToken: token.text !== undefined,
    },
    [
      `${tool} ${uses} ${files.registry}${scope === undefined ? '' : ` for ${scope}`} ${files.project.length === 0 ? 'in all your projects' : `in ${project}`}`,
      ...edited
        .filter(({ outcome }) => outcome !== 'refused')
        .map(
          ({ file, path, outcome }) =>
            `  ${outcome} ${path}${file.isSecret && outcome === 'changed' && token.origin !== undefined ? `: ${token.origin}` : ''}`,
        ),
      ...refused.flatMap(({ file, path }) =>
        file.conflict === undefined
          ? [
              `${path} cannot be changed safely. Add this by hand:`,
              ...linesOf(file).map((line) => `  ${line}`),
            ]
          : [`${path} was not changed: ${file.conflict}, and repeat this command`],
      ),
    ],
  )
  for (const note of [...(files.notes ?? []), token.hint])
    if (note !== undefined && !context.output.json) context.output.note(note)
  if (refused.length > 0) throw new ToldInResult(EXIT.conflict)
}

async function logIn(
  configured: CommandContext,
  tool: ImageTool,
  given: string | undefined,
  options: SetupOptions,
): Promise<void> {
  const { env, workFolder } = configured.shell
  const url = gatewayUrl(given ?? (await defaultUrl(configured, tool)))
  if (options.scope !== undefined) npmScope(options.scope, tool)
  if (options.token !== undefined) signerOfToken(options.token, '--token')
  const context = await registryAt(configured, url, given !== undefined, options)
  const { output } = context
  const place = {
    url,
    scope: undefined,
    project: workFolder,
    home: home(),
    env,
    ...authorityFor(configured, url),
  }
  const login = imageLogin(tool, place)
  const { host: registry, path, helper } = login
  const notes: (string | undefined)[] = imageNotes(tool, place)
  if (options.print) {
    const command = `echo ${options.token?.trim() ?? 'TOKEN'} | ${loginCommand(tool, url)}`
    output.result({ tool, registry, command }, [command])
    if (options.token === undefined) notes.push(FOR_TOKEN)
  } else {
    const { text, origin, hint } = await tokenFor(context, tool, place, options.token)
    const outcome = text === undefined ? undefined : await writeImageLogin(login, text)
    const files = outcome === undefined ? [] : [{ path, outcome, helper }]
    output.result({ tool, registry, files, hasToken: text !== undefined }, [
      `${tool} is ${text === undefined ? 'not ' : ''}logged in to ${registry}`,
      ...files.map(
        () => `  ${outcome} ${helper ?? path}${outcome === 'changed' && origin ? `: ${origin}` : ''}`,
      ),
    ])
    notes.push(hint)
  }
  for (const note of notes) if (note !== undefined && !output.json) output.note(note)
}

/**
 * Returns the context for questions to the registry: at the URL itself, unless the user works with the client addresses of its nodes. If the
 * token is to come from there, a wrong URL fails here, before any file is changed.
 */
async function registryAt(
  context: CommandContext,
  url: string,
  isGiven: boolean,
  { token, print }: SetupOptions,
): Promise<CommandContext> {
  const endpoints = context.hasCluster ? context.endpoints() : []
  const usesNodes =
    endpoints.length > 0 && !endpoints.some(isUrl) && (await context.logins.find([url])) === undefined
  // These need no answer, so they also work without a network.
  const isOffline = print === true || token !== undefined
  if (usesNodes || context.options.local === true || (endpoints.length === 0 && (isOffline || !isGiven)))
    return context
  const there = context.at(url)
  if (isOffline || context.shell.env.GGEN_MARKET_TOKEN?.trim()) return there
  try {
    await there.greet()
    return there
  } catch (error) {
    if (!hasReason(error, 'UNSUPPORTED')) throw error
    // npm and cargo work with an older gateway, which only makes no token.
    if (!context.output.json) context.output.note(`warning: ${error.message}`)
    return new CommandContext(context.shell, { ...context.options, endpoint: undefined, local: true })
  }
}

async function editAll({ shell, output }: CommandContext, files: readonly SettingsFile[]) {
  const edited = []
  for (const file of files) {
    const copy = file.conflict === undefined ? await copyIfReplaced(file, userFolder(shell.env)) : undefined
    const result = await editFile(file)
    if (copy !== undefined && result.outcome === 'changed' && !output.json)
      output.note(`a setting in ${file.path} was replaced. The old file is kept as ${copy}`)
    edited.push({ file, ...result })
  }
  return edited
}

async function tokenFor(
  context: CommandContext,
  tool: Tool | ImageTool,
  place: ToolPlace,
  given: string | undefined,
): Promise<ToolToken> {
  const { url } = place
  if (isOpenUrl(url)) {
    const why = `${url} is not encrypted, and a token would be readable on the way`
    if (given === undefined) return { hint: `no token was written: ${why}. Use https` }
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: '--token',
      message: why,
      help: 'use an address with https, or leave out --token',
    })
  }
  const known = await tokenOf(tool, place)
  const sharing = isImageTool(tool) ? [] : (SETUPS[formatOfTool(tool)].sharing ?? [])
  const others = [
    ...(await Promise.all([...sharing, ...NAMING_ADDRESS].map((each) => sharedToken(each, place)))),
    ...IMAGE_TOOLS.map((each) => (each === tool ? undefined : sharedLogin(each, place, isImageTool(tool)))),
  ]
  const token: ToolToken =
    given === undefined
      ? await findToolToken(
          context,
          tool,
          known,
          others.filter((each) => each !== undefined),
        )
      : { text: given.trim(), origin: 'the token that you gave' }
  if (token.text !== undefined && token.text !== known && !token.isRenewal) await keepKey(context, known)
  return token
}

/** A token from before the registry had an admin may be the only key that owns some packages. */
async function keepKey(context: CommandContext, token: string | undefined): Promise<void> {
  const signer = findSigner(token)
  if (signer === undefined) return
  const { keyId, path } = await context.keys.add(signer)
  if (!context.output.json)
    context.output.note(`the old token may own packages, so it is kept as key ${keyId} in ${path}`)
}

/** Tools that keep a token with the address that it is for. */
const NAMING_ADDRESS = ['npm', 'yarn'] as const

/** Returns the token that a tool uses for the registry. */
async function tokenOf(tool: Tool | ImageTool, place: ToolPlace): Promise<string | undefined> {
  if (isImageTool(tool)) return readImageLogin(imageLogin(tool, place))
  const { token } = toolFiles(tool, place)
  return readSetting(token, token.at)
}

/** Returns the token of another tool, unless the user's files name another address for it. */
async function sharedToken(tool: Tool, place: ToolPlace): Promise<string | undefined> {
  for (const file of toolFiles(tool, place).user)
    for (const { at, value } of file.settings)
      if (String(value).startsWith(place.url) && (await readSetting(file, at)) !== value) return undefined
  return tokenOf(tool, place)
}

/** @param mayAsk whether to ask a credential helper, which can prompt the user */
function sharedLogin(tool: ImageTool, place: ToolPlace, mayAsk: boolean): string | undefined {
  const login = imageLogin(tool, place)
  return login.helper === undefined || mayAsk ? readImageLogin(login) : undefined
}

function tokenFiles({ token, tokenCopy, beside }: ToolFiles, text: string): SettingsFile[] {
  const fileOf = (
    { path, format, at, conflict }: ToolFiles['token'],
    more: ToolFiles['beside'],
  ): SettingsFile => ({
    path,
    format,
    conflict,
    isSecret: true,
    settings: [{ at, value: text }, ...more],
  })
  return [fileOf(token, beside), ...(tokenCopy === undefined ? [] : [fileOf(tokenCopy, [])])]
}

function print(context: CommandContext, tool: Tool, files: ToolFiles, token = 'TOKEN'): void {
  const byPath = new Map<string, SettingsFile>()
  for (const file of [...files.project, ...files.user, ...tokenFiles(files, token)])
    byPath.set(file.path, {
      ...file,
      settings: [...(byPath.get(file.path)?.settings ?? []), ...file.settings],
    })
  const all = [...byPath].map(([path, file]) => ({ path, lines: linesOf(file) }))
  context.output.result(
    { tool, registry: files.registry, files: all },
    all.flatMap(({ path, lines }, at) => [...(at === 0 ? [] : ['']), `# ${path}`, ...lines]),
  )
  if (token === 'TOKEN' && !context.output.json) context.output.note(FOR_TOKEN)
}

/** Returns the address without a slash at the end. @throws INVALID_ARGUMENT */
function gatewayUrl(given: string): string {
  try {
    const url = readPublicUrl(given.replace(/^sparse\+/, ''))
    return url.replace(/\/(npm|cargo|cargo\/index|pypi|pypi\/simple|v2)$/, '')
  } catch (error) {
    if (!(error instanceof Refusal)) throw error
    const meant = `http://${given}`
    throw new MarketplaceError({
      reason: 'INVALID_ARGUMENT',
      field: 'URL',
      message: `the address ${error.what}`,
      help: /^[\w.-]+:\d+/.test(given) && URL.canParse(meant) ? `write ${meant}` : error.help,
    })
  }
}

/** Returns a scope with its `@`. @throws INVALID_ARGUMENT */
function npmScope(given: string, tool: Tool | ImageTool): string {
  const [, name] = /^@?([a-z0-9][a-z0-9._-]*)$/.exec(bareNamespace(given)) ?? []
  const hasScopes = !isImageTool(tool) && FORMATS[formatOfTool(tool)].hasScopes
  if (name !== undefined && hasScopes) return `@${name}`
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: '--scope',
    message: hasScopes ? `${JSON.stringify(given.slice(0, 40))} is not a scope` : `${tool} has no scopes`,
    help: hasScopes ? 'write a name such as @acme' : 'leave out --scope',
  })
}
