// What `ggen-market publish` packs has the hashes that Go computes from the same source.
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { CACHE } from './go-user.mjs'
import { filled } from './upstream.mjs'

const PUBLISHES_AT_ONCE = 2

/** Downloads the versions that Go has described, and returns those whose hashes differ here. */
export async function differences(user, expected) {
  const found = await user.download(expected.map(({ Path, Version }) => `${Path}@${Version}`))
  return expected.flatMap(({ Path, Version, Sum, GoModSum, Error: failure }) => {
    const here = found.find((each) => each.Path === Path && each.Version === Version)
    const isSame = Sum !== undefined && here?.Sum === Sum && here.GoModSum === (GoModSum ?? here.GoModSum)
    return isSame ? [] : `${Path}@${Version}: ${here?.Error ?? here?.Sum}, and Go says ${failure ?? Sum}`
  })
}

export async function downloader(newUser) {
  const user = await newUser()
  user.env.GOSUMDB = 'off'
  return user
}

export async function publishFolders(newUser, modules) {
  const author = await newUser()
  const waiting = modules.values()
  const publish = async () => {
    for (const { Dir, Version } of waiting) await author.market('publish', Dir, '--version', Version)
  }
  await Promise.all(Array.from({ length: PUBLISHES_AT_ONCE }, publish))
  return differences(await downloader(newUser), modules)
}

/** Returns the modules in some checkouts whose commit has a tag for them, with the hashes that the public proxy has. */
export function taggedModules(folder) {
  return filled(`checkouts-${readdirSync(folder).length}`, async (user) => {
    const modules = readdirSync(folder).flatMap((name) => {
      const git = (...args) =>
        execFileSync('git', args, { cwd: join(folder, name), encoding: 'utf8' }).split('\n')
      const tags = git('tag', '--points-at', 'HEAD')
      return git('ls-files', 'go.mod', '*/go.mod')
        .filter(Boolean)
        .flatMap((file) => {
          const Dir = join(folder, name, dirname(file))
          const [, Path] = /^module\s+"?([^\s"]+)/m.exec(readFileSync(join(Dir, 'go.mod'), 'utf8')) ?? []
          const prefix = file.replace(/(v\d+\/)?go\.mod$/, '')
          const Version = tags
            .find((tag) => tag.startsWith(prefix) && /^v\d+\.[^/]+$/.test(tag.slice(prefix.length)))
            ?.slice(prefix.length)
          return Version === undefined ? [] : [{ Dir, Path, Version }]
        })
    })
    const found = await user.download(modules.map(({ Path, Version }) => `${Path}@${Version}`))
    return modules.flatMap((each) => {
      const known = found.find(
        ({ Path, Version, Sum }) => Path === each.Path && Version === each.Version && Sum,
      )
      return known === undefined ? [] : [{ ...known, ...each }]
    })
  })
}

/** The version comes from the tag. */
export async function publishCheckouts(newUser, modules) {
  const author = await newUser()
  for (const { Dir } of modules) await author.market('publish', Dir)
  return differences(await downloader(newUser), modules)
}

const ODD_FILES = [
  '.hidden/.file',
  '.hg_archival.txt',
  'sub/.hg_archival.txt',
  '.svn/entries',
  'vendor/modules.txt',
  'vendor/top.go',
  'vendor/example.org/lib/lib.go',
  'pkg/vendor/vendor.go',
  'a/vendor/b.go',
  'äöü/vendor/b.go',
  'pkg/vendor/deep/lib.go',
  'nested/go.mod',
  'nested/below/code.go',
  'capitals/GO.MOD',
  'capitals/code.go',
  'folder/go.mod/file',
  'with blank/straße (1).txt',
  'with blank/strasse (1).txt',
]

function putOddFiles(user, folder, path, language) {
  const files = Object.fromEntries(ODD_FILES.map((file) => [join(folder, file), `${file}\n`]))
  user.put({
    ...files,
    [join(folder, 'go.mod')]: `module ${path}\n${language && `go ${language}\n`}`,
    [join(folder, 'empty')]: '',
  })
  symlinkSync('go.mod', join(user.project, folder, 'link'))
  symlinkSync('pkg', join(user.project, folder, 'linked-folder'))
  mkdirSync(join(user.project, folder, 'nothing'))
}

const ORACLE = `package main

import (
	"fmt"
	"os"

	"golang.org/x/mod/module"
	"golang.org/x/mod/sumdb/dirhash"
	"golang.org/x/mod/zip"
)

func main() {
	file, _ := os.CreateTemp("", "module")
	defer os.Remove(file.Name())
	if err := zip.CreateFromDir(file, module.Version{Path: os.Args[1], Version: "v1.0.0"}, os.Args[2]); err != nil {
		fmt.Print("refused")
		return
	}
	sum, _ := dirhash.HashZip(file.Name(), dirhash.Hash1)
	fmt.Print(sum)
}
`
const ORACLE_PATH = join(CACHE, 'oracle')

export function buildOracle() {
  return filled('oracle', async (user) => {
    user.put({
      'go.mod': 'module oracle\n\ngo 1.24.0\n\nrequire golang.org/x/mod v0.36.0\n',
      'main.go': ORACLE,
    })
    return user.go(`build -mod=mod -o ${ORACLE_PATH} .`)
  })
}

/** `golang.org/x/mod/zip` says which hash a folder has, or that it is no module. */
export async function publishOddFolders(newUser) {
  const author = await newUser()
  const languages = ['', '1.23', '1.24rc1', '1.24.0']
  const refused = [
    'a.go/../A.go',
    'aux.go',
    'trailing.',
    'star*',
    'colon:',
    "quote'",
    'emoji😀',
    'Vendor/x.go',
    'ſub/x',
  ]
  const cases = [
    ...languages.map((language) => ({ language })),
    ...refused.map((file) => ({ language: '', file })),
  ]
  const [expected, problems] = [[], []]
  for (const [at, { language, file }] of cases.entries()) {
    const [folder, Path] = [`odd${at}`, `acme.example/odd${at}`]
    putOddFiles(author, folder, Path, language)
    if (file !== undefined) author.put({ [join(folder, file)]: '', [join(folder, 'a.go')]: '' })
    const Sum = await author.run(ORACLE_PATH, Path, folder)
    const refusal = await author
      .market('publish', folder, '--version', 'v1.0.0')
      .then(() => undefined, String)
    if (Sum !== 'refused' && refusal === undefined) expected.push({ Path, Version: 'v1.0.0', Sum })
    else if (Sum !== 'refused' || !refusal?.includes('cannot be packed'))
      problems.push(`${file ?? language}: Go says ${Sum}, and we ${refusal}`)
  }
  if (expected.length < languages.length || !existsSync(ORACLE_PATH))
    problems.push('too few folders were compared')
  return [...problems, ...(await differences(await downloader(newUser), expected))]
}

/** Go itself fetches the same tags from the repository. */
export async function publishOddRepository(newUser) {
  const author = await newUser()
  const root = 'acme.example/Odd.git'
  putOddFiles(author, '', root, '1.23')
  author.put({
    '.gitattributes':
      'crlf.bat text eol=crlf\nignored.txt export-ignore\nsubstituted.txt export-subst\nident.txt ident\n',
    '.gitignore': 'secret.env\n',
    LICENSE: 'the license of the repository\n',
    'crlf.bat': 'one\ntwo\n',
    'ignored.txt': 'kept all the same\n',
    'substituted.txt': '$Format:%H$\n',
    'ident.txt': '$Id$\n',
    'tools/go.mod': `module ${root}/tools\n`,
    'tools/crlf.bat': 'three\n',
    'v2/go.mod': `module ${root}/v2\n`,
    'v2/LICENSE': 'its own\n',
    'tools/v3/go.mod': `module ${root}/tools/v3\n`,
  })
  for (const line of ['init --quiet', 'add --all', 'commit --quiet --message first']) author.git(line)
  const modules = [
    ['', '', 'v1.2.0'],
    ['tools', 'tools/', 'v0.1.0'],
    ['v2', '', 'v2.0.0'],
    ['tools/v3', 'tools/', 'v3.1.0'],
  ]
  for (const [, prefix, version] of modules)
    author.git(`tag --annotate --message release ${prefix}${version}`)
  author.put({ 'secret.env': 'ignored', 'untracked.go': 'package odd', 'tools/crlf.bat': 'changed' })
  for (const [folder] of modules.slice(0, -1)) await author.market('publish', folder || '.')
  // A version with a tag is that commit, wherever the checkout is.
  for (const line of ['add --all', 'commit --quiet --message second']) author.git(line)
  await author.market('publish', 'tools/v3', '--version', 'v3.1.0')

  const direct = await downloader(newUser)
  direct.env.GOPROXY = 'direct'
  direct.git(`config --global url.file://${author.project}.insteadOf https://acme.example/Odd`)
  const expected = await direct.download(
    modules.map(([folder, , version]) => `${join(root, folder)}@${version}`),
  )
  return differences(await downloader(newUser), expected)
}
