// Compares the order and the normal form of versions with those of NuGet.Versioning in the SDK.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { NUGET_VERSIONS, normalVersion } from '../../.build/src/formats/nuget/model/nuget-versions.js'
import { DOTNET_ROOT, projectOf } from './dotnet-user.mjs'

const ORACLE = `using NuGet.Versioning;
var lines = new System.Text.StringBuilder();
foreach (var line in System.IO.File.ReadLines(args[0])) {
  var pair = line.Split(' ');
  NuGetVersion.TryParse(pair[0], out var one);
  NuGetVersion.TryParse(pair[1], out var other);
  var order = one is null || other is null ? 0 : System.Math.Sign(one.CompareTo(other));
  lines.Append($"{one?.ToNormalizedString()} {other?.ToNormalizedString()} {order}\\n");
}
System.Console.Write(lines);
`

const NUMBERS = '0 0 0 1 1 1 2 10 00 007 2147483647 2147483648'.split(' ')
const LABELS =
  'a A alpha Alpha beta rc RC1 rc10 rc2 0 1 2 10 01 0a -1 -0 -01 - a-b 2147483647 2147483648 99999999999 _ '.split(
    ' ',
  )

/** @returns the pairs about which NuGet says something else */
export async function compareWithNuget(user, count) {
  let seed = 1
  const pick = (list) => {
    seed = (seed * 48_271) % 2_147_483_647
    return list[seed % list.length]
  }
  const some = (list, counts) => Array.from({ length: pick(counts) }, () => pick(list)).join('.')
  const numbers = () => some(NUMBERS, [1, 2, 3, 3, 3, 3, 4, 4, 5])
  const ending = () =>
    pick(['', '-', '-', '-']).replace('-', () => `-${some(LABELS, [1, 1, 2, 3])}`) +
    pick(['', '', '', '', '+build.01', '+'])
  // Versions with the same numbers differ late.
  const pairs = Array.from({ length: count }, (_, at) => {
    const start = numbers()
    return [start + ending(), (at % 3 === 0 ? numbers() : start) + ending()]
  })
  const library = join(
    DOTNET_ROOT,
    'sdk',
    readdirSync(join(DOTNET_ROOT, 'sdk')).at(-1),
    'NuGet.Versioning.dll',
  )
  user.put({
    'order/order.csproj': projectOf('<OutputType>Exe</OutputType>', `<Reference Include="${library}" />`),
    'order/Order.cs': ORACLE,
    'pairs.txt': pairs.map((pair) => pair.join(' ')).join('\n'),
  })
  await user.dotnet('build order --output built')
  const expected = (await user.dotnet('built/order.dll pairs.txt')).split('\n')
  console.log(`    ${expected.filter((line) => /^\S+ \S+ /.test(line)).length} pairs have two valid versions`)
  return pairs.flatMap((pair, at) => {
    const [one, other] = pair.map(normalVersion)
    const ours = `${one ?? ''} ${other ?? ''} ${one && other ? NUGET_VERSIONS.compare(one, other) : 0}`
    return ours === expected[at] ? [] : `${pair.join(' and ')}: NuGet says ${expected[at]}, and we ${ours}`
  })
}
