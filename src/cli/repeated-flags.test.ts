import type { Command, Option } from 'commander'
import { expect, test } from 'vitest'
import { hasReason } from '../model/error.js'
import type { Shell } from './command-context.js'
import { EXIT } from './exit-code.js'
import { buildProgram, run } from './program.js'

const silent = { write: () => true }
const shell: Shell = { env: {}, workFolder: '/nonexistent', stdout: silent, stderr: silent }

/** Yields each flag with a value, of a command and its subcommands, under all their names. */
function* flagsOf(command: Command, path: readonly string[]): Generator<[readonly string[], Option]> {
  for (const option of command.options) if (option.required || option.optional) yield [path, option]
  for (const subcommand of command.commands)
    for (const name of [subcommand.name(), ...subcommand.aliases()])
      yield* flagsOf(subcommand, [...path, name])
}

/** Reads flags as commander does, from the program down to the command, and runs nothing. */
async function parsed(path: readonly string[], flags: string[]): Promise<Record<string, unknown>> {
  let command = await buildProgram(shell, false, path)
  let rest = command.parseOptions(flags).unknown
  for (const name of path) {
    command = command.commands.find((each) => [each.name(), ...each.aliases()].includes(name)) as Command
    rest = command.parseOptions(rest).unknown
  }
  return command.optsWithGlobals()
}

test('each flag of each command keeps both of two values, or is refused', async () => {
  const outcomes = new Map<string, string>()
  for (const listed of (await buildProgram(shell, false, [])).commands) {
    const program = await buildProgram(shell, false, [listed.name()])
    for (const [path, option] of flagsOf(program, [])) {
      const [first, second] = option.argChoices ?? ['a=1', 'b=2']
      const flags = [`${option.short ?? option.long}`, `${first}`, `${option.long}=${second}`]
      const outcome = await parsed(path, flags).then(
        (options) => (`${options[option.attributeName()]}` === `${first},${second}` ? 'kept' : 'dropped'),
        (error: unknown) =>
          hasReason(error, 'INVALID_ARGUMENT') && error.field === option.long ? 'refused' : String(error),
      )
      outcomes.set([...path, option.long].join(' '), outcome)
    }
  }
  expect([...outcomes].filter(([, outcome]) => outcome !== 'kept' && outcome !== 'refused')).toEqual([])
  expect(Object.fromEntries(outcomes)).toMatchObject({
    '--endpoint': 'refused',
    'policy cleanup --tags': 'refused',
    'token create --role': 'refused',
    'token create --scope': 'kept',
    'start --port': 'refused',
    'serve --data': 'refused',
    'serve --member': 'kept',
    'invite --team': 'kept',
  })
})

test.each([
  ['policy cleanup shop previews --tags pr-* --tags !pr-1', /--tags is given twice.*--tags FIRST,SECOND/s],
  ['--timeout 1 cluster status --timeout 2', /--timeout is given twice.*remove one/s],
  ['import --namespace a debian --namespace b', /--namespace is given twice/],
  ['plugin add rule --set key=secret-1== --set key=secret-2==', /--set names "key" twice/],
  ['access trust ci --claim ref=main --claim ref=dev', /--claim names "ref" twice/],
  ['import registry --owner uid=ada=a --owner uid=ada=b', /--owner names "uid=ada" twice/],
  ['serve --cluster-token secret-1 --cluster-token secret-2', /--cluster-token is given twice/],
  ['sso set --admins --no-admins', /--no-admins contradicts --admins/],
])('%s is wrong usage, and shows no secret', async (line, expected) => {
  const written: string[] = []
  const stderr = { write: (text: string) => written.push(text) }
  expect(await run(line.split(' '), { ...shell, stderr })).toBe(EXIT.usage)
  expect(written.join('')).toMatch(expected)
  expect(written.join('')).not.toContain('secret')
})

test('a flag may replace its default, and repeat its value', async () => {
  const flags = ['--json', '--role', 'publisher', '--json', '--role', 'publisher']
  expect(await parsed(['token', 'create'], flags)).toMatchObject({ json: true, role: 'publisher' })
})
