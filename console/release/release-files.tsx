import { toolsOf } from '../../src/client/file-formats.js'
import { releaseFilePath } from '../../src/gateway/rest/package-path.js'
import type { DescribedFile } from '../../src/model/package-description.js'
import type { PackageId, PackageRef } from '../../src/model/package-id.js'
import { formatBytes } from '../../src/model/size.js'
import { Who } from '../pages/who.js'
import { Age, Link } from '../parts.js'
import { packagePage } from '../site.js'
import { Table } from '../table.js'

/** Returns the path below which one file of a release is browsed. Its name stands in the place of the version. */
export function releaseFilePage({ name }: PackageRef, file: DescribedFile): string {
  return `${packagePage({ name })}/${encodeURIComponent(file.name)}`
}

/** All files of a release. */
export function ReleaseFiles({
  id,
  files,
}: {
  readonly id: PackageId
  readonly files: readonly DescribedFile[]
}) {
  return (
    <div class="wide">
      <Table
        class="versions release-files"
        columns={['File', { name: 'Size', class: 'number' }, 'Published', 'By', '']}
        rows={files.map((file) => [
          <>
            {toolsOf(id)?.browsing ? (
              <Link to={`${releaseFilePage(id, file)}/files`}>{file.name}</Link>
            ) : (
              file.name
            )}
            <span class="soft hash">
              SHA-256 <code>{file.sha256}</code>
            </span>
          </>,
          formatBytes(file.sizeBytes),
          <Age atMs={file.addedAtMs} />,
          file.publisher && <Who name={file.publisher} />,
          <Link to={releaseFilePath(id, file.name)}>
            Download<span class="unseen"> {file.name}</span>
          </Link>,
        ])}
      />
    </div>
  )
}

/** Leads to the same page for each other file of a release. */
export function OtherFiles({
  id,
  files,
  part,
}: {
  readonly id: PackageId
  readonly files: readonly DescribedFile[]
  readonly part: 'files' | 'changes'
}) {
  if (files.length === 0) return null
  return (
    <details class="other-files">
      <summary>Other files of this version ({files.length})</summary>
      <ul>
        {files.map((file) => (
          <li>
            <Link to={`${releaseFilePage(id, file)}/${part}`}>{file.name}</Link>
          </li>
        ))}
      </ul>
    </details>
  )
}
