const PUBLIC_NPM = /^https?:\/\/registry\.npmjs\.org(?=\/)/

/**
 * Returns where to fetch an archive that an npm registry names. Mirrors often leave the address of the public registry in their documents, and npm
 * then asks the mirror (its setting `replace-registry-host`).
 * @param registryUrl without a slash at the end
 */
export function npmArchiveUrl(registryUrl: string, tarball: string): string {
  return withSchemeOf(
    registryUrl,
    tarball.replace(PUBLIC_NPM, () => registryUrl),
  )
}

/** A registry behind a proxy that encrypts often names its own archives with `http:`. */
export function withSchemeOf(registryUrl: string, url: string): string {
  const secure = url.replace(/^http:/, 'https:')
  return URL.canParse(secure) && new URL(secure).origin === new URL(registryUrl).origin ? secure : url
}
