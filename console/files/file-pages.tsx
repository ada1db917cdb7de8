import { notFound } from '../../src/gateway/gateway-error.js'
import { counted } from '../../src/model/count.js'
import { quoted } from '../../src/model/quoted.js'
import { formatBytes } from '../../src/model/size.js'
import { Link, NextPage } from '../parts.js'
import { fileAddress } from './addresses.js'
import type { BrowsedVersion } from './browsed-version.js'
import { Download, Lines, Picture, Visible } from './file-parts.js'
import { FILE_LIMITS } from './limits.js'
import type { VersionFiles } from './version-files.js'

/** Returns the page of a file or folder. @param cursor where it begins: an entry of the listing, or a line */
export async function filePage(files: VersionFiles, of: BrowsedVersion, path: string, cursor: number) {
  const { archive, overview } = of
  if (overview !== undefined && path === '') return overview
  if (typeof archive === 'string') return of.framed('files', <p class="wide soft">{archive}</p>)
  const listing = await files.listing(archive)
  const file = listing.file(path)
  const here = fileAddress(of.page, 'files', path)
  if (file !== undefined) {
    const text = await files.excerpt(archive, file, Math.max(cursor, 1))
    const isText = typeof text !== 'string'
    return of.framed(
      'files',
      <div class="wide files">
        <section>
          <header>
            <Breadcrumbs of={of} path={path} />
            {isText && <span>{counted(text.lineCount, 'line')}</span>}
            <span>{formatBytes(file.sizeBytes)}</span>
            {file.executable && <span class="flag plain">executable</span>}
            <Download of={of} file={file} />
          </header>
          {file.picture !== undefined && (
            <p>
              <Picture of={of} file={file} />
            </p>
          )}
          {file.sizeBytes === 0 && <p>This file is empty.</p>}
          {isText ? (
            <Lines of={text} class="source" />
          ) : (
            file.picture === undefined && (
              <p>This file is {text === 'large' ? 'too large to show' : 'binary'}.</p>
            )
          )}
        </section>
        {isText && <NextPage to={here} cursor={text.next?.toString()} />}
      </div>,
    )
  }
  const folder = listing.folder(path, FILE_LIMITS.folderEntriesMax, cursor)
  if (folder === undefined) throw noFile(of, path)
  return of.framed(
    'files',
    <div class="wide files">
      <section>
        <header>
          <Breadcrumbs of={of} path={path} />
          <span>{counted(folder.fileCount, 'file')}</span>
          <span>{formatBytes(folder.sizeBytes)}</span>
        </header>
        <ul>
          {folder.entries.map(({ name, sizeBytes, fileCount, executable }) => (
            <li>
              <Link to={`${here}/${encodeURIComponent(name)}`} class={fileCount ? 'name' : ''}>
                <Visible>{fileCount ? `${name}/` : name}</Visible>
              </Link>
              {fileCount && <span>{counted(fileCount, 'file')}</span>}
              {executable && <span class="flag plain">executable</span>}
              <span class="number">{formatBytes(sizeBytes)}</span>
            </li>
          ))}
        </ul>
      </section>
      <NextPage to={here} cursor={folder.next?.toString()} />
    </div>,
  )
}

export function noFile({ version }: BrowsedVersion, path: string) {
  return notFound(`version ${version} has no file ${quoted(path)}`, 'see its files')
}

function Breadcrumbs({ of, path }: { readonly of: BrowsedVersion; readonly path: string }) {
  const names = [of.version, ...(path === '' ? [] : path.split('/'))]
  return (
    <h2>
      {names.slice(0, -1).map((name, at) => (
        <>
          <Link to={fileAddress(of.page, 'files', names.slice(1, at + 1).join('/'))}>
            <Visible>{name}</Visible>
          </Link>
          {' / '}
        </>
      ))}
      <Visible>{names.at(-1) ?? ''}</Visible>
    </h2>
  )
}
