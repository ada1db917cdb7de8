// Symbol packages from `dotnet pack`, and a client of the symbol server. Each function returns the problems that it has found.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectOf } from './dotnet-user.mjs'
import { lacking } from './projects.mjs'

/** Does what a debugger does: it takes the key and the checksum from an assembly, with the libraries of .NET. */
const DEBUGGER = `
using System; using System.IO; using System.Linq; using System.Net.Http; using System.Reflection.PortableExecutable;
using var client = new HttpClient();
var token = Environment.GetEnvironmentVariable("GGEN_MARKET_TOKEN");
client.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(System.Text.Encoding.ASCII.GetBytes(":" + token)));
foreach (var path in args.Skip(1)) {
  using var assembly = new PEReader(File.OpenRead(path));
  var entry = assembly.ReadCodeViewDebugDirectoryData(assembly.ReadDebugDirectory().First(each => each.IsPortableCodeView));
  var name = Path.GetFileName(entry.Path);
  File.WriteAllBytes(name, await client.GetByteArrayAsync($"{args[0]}/{name}/{entry.Guid:N}FFFFFFFF/{name}"));
}`

/** Their assemblies have other names than their packages, so the server must verify each signature. */
const FORMS = {
  New: '-p:SymbolPackageFormat=snupkg --include-symbols',
  Old: '--include-symbols',
  Sources: '--include-source',
}

export async function pushAndDebug(registry, author) {
  const built = (form, ending) => `${form}/bin/${form}Library.${ending}`
  const forms = Object.keys(FORMS)
  for (const [form, options] of Object.entries(FORMS)) {
    const names = `<PackageId>Acme.${form}</PackageId><AssemblyName>${form}Library</AssemblyName>`
    const output =
      '<OutputPath>bin</OutputPath><AppendTargetFrameworkToOutputPath>false</AppendTargetFrameworkToOutputPath>'
    author.put({
      [`${form}/${form}.csproj`]: projectOf(names + output),
      [`${form}/A.cs`]: 'public class A { int B() => 1; }',
    })
    await author.dotnet(`pack ${form} --output symbols ${options}`)
  }
  const early = await author.dotnet('nuget push symbols/Acme.Sources.1.0.0.symbols.nupkg').catch(String)
  await author.run('sh', '-c', 'dotnet nuget push symbols/*.nupkg')

  author.put({
    'debugger/debugger.csproj': projectOf('<OutputType>Exe</OutputType>'),
    'debugger/Main.cs': DEBUGGER,
  })
  const server = `${registry.balancer.address}/nuget/v3/symbols`
  await author.dotnet(`run --project debugger ${server} ${forms.map((form) => built(form, 'dll')).join(' ')}`)
  const read = (path) => readFileSync(join(author.project, path))
  const differing = forms.filter((form) => !read(`${form}Library.pdb`).equals(read(built(form, 'pdb'))))
  return [...lacking(early, 'push the package first'), ...differing.map((form) => `another PDB for ${form}`)]
}
