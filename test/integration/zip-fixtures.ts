// Go modules and NuGet packages for tests.
import { zipOf } from './wheel-fixture.js'

export const MIT_TEXT = `Permission is hereby granted, free of charge, to any person obtaining a copy of this software, to deal in it without restriction.
The above copyright notice and this permission notice shall be included in all copies.`

type Files = Readonly<Record<string, string | Uint8Array | undefined>>

function zipped(prefix: string, files: Files): Buffer {
  return zipOf(
    Object.entries(files).flatMap(([path, content]) =>
      content === undefined ? [] : [[prefix + path, content] as const],
    ),
  )
}

/** @param files are added, or replace `go.mod` and `LICENSE`. Undefined leaves one out */
export function moduleZipOf(path: string, version: string, files: Files = {}): Buffer {
  return zipped(`${path}@${version}/`, { 'go.mod': `module ${path}\n`, LICENSE: MIT_TEXT, ...files })
}

export const MIT_ELEMENT = '<license type="expression">MIT</license>'

export function nuspecOf(id: string, version: string, more = MIT_ELEMENT): string {
  return `<?xml version="1.0"?><package xmlns="http://schemas.microsoft.com/packaging/2013/05/nuspec.xsd"><metadata><id>${id}</id><version>${version}</version><authors>Ada</authors><description>A test</description>${more}</metadata></package>`
}

export function nupkgOf(id: string, version: string, more?: string, files: Files = {}): Buffer {
  return zipped('', { [`${id}.nuspec`]: nuspecOf(id, version, more), ...files })
}

/** Returns the request of `dotnet nuget push`. */
export function pushOf(nupkg: Buffer, headers: Record<string, string> = {}): RequestInit {
  const head = '--edge\r\nContent-Disposition: form-data; name=package; filename=package.nupkg\r\n\r\n'
  const body = Buffer.concat([Buffer.from(head), nupkg, Buffer.from('\r\n--edge--\r\n')])
  return {
    method: 'PUT',
    body: body as BodyInit,
    headers: { 'content-type': 'multipart/form-data; boundary="edge"', ...headers },
  }
}
