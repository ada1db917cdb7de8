// Commands for Python's tools. None needs `ggen-market`, whose installation needs npm.

const INDEX = 'ggen-market'

const indexUrl = (url: string) => `${url}/pypi/simple/`

/** Returns the arguments with which each tool installs a package. @param at `@1.2`, or empty for the latest version */
export function pypiCommands(name: string, at: string, url: string): Record<string, string> {
  const pinned = name + at.replace('@', '==')
  // Shells expand the `!` of an epoch.
  const wanted = pinned.includes('!') ? `'${pinned}'` : pinned
  return {
    pip: `install --index-url ${indexUrl(url)} ${wanted}`,
    uv: `add --default-index ${INDEX}=${indexUrl(url)} ${wanted}`,
    poetry: `add --source ${INDEX} ${wanted}`,
    pdm: `add ${wanted}`,
  }
}

/** Returns, for each tool, the commands that point it at the registry. The first one sets the index. */
export function pypiSetupLines(url: string, token: string | undefined): Record<string, string[]> {
  const [index, upload] = [indexUrl(url), `${url}/pypi/`]
  const { hostname } = new URL(url)
  const ifToken = (...lines: string[]) => (token === undefined ? [] : lines)
  const table = `[[tool.uv.index]]\nname = "${INDEX}"\nurl = "${index}"\npublish-url = "${upload}"\ndefault = true`
  return {
    pip: [
      `pip config set global.index-url ${index}`,
      // `--index-url` would replace an address that has the token.
      ...ifToken(`(umask 077; echo machine ${hostname} login __token__ password ${token} >> ~/.netrc)`),
    ],
    uv: [
      `grep -qsF ${index} pyproject.toml || cat >> pyproject.toml <<'END'\n\n${table}\nEND`,
      ...ifToken(`export UV_INDEX_GGEN_MARKET_USERNAME=__token__ UV_INDEX_GGEN_MARKET_PASSWORD=${token}`),
    ],
    poetry: [
      `poetry source add ${INDEX} ${index}`,
      ...ifToken(
        `poetry config repositories.${INDEX} ${upload}`,
        `poetry config http-basic.${INDEX} __token__ ${token}`,
      ),
    ],
    pdm: [
      `pdm config --local pypi.url ${index}`,
      ...ifToken('pdm config pypi.username __token__', `pdm config pypi.password ${token}`),
    ],
    twine: [
      `export TWINE_REPOSITORY_URL=${upload}`,
      ...ifToken(`export TWINE_USERNAME=__token__ TWINE_PASSWORD=${token}`),
    ],
  }
}
