import type { OldLayout } from '../../../model/old-layout.js'
import { GO, splitFile } from './go-format.js'
import { unescaped } from './module-path.js'

export const GO_LAYOUT: OldLayout = {
  base: GO.basePath,
  route: (path) => path,
  kindOf(path) {
    if (/^(sumdb|\.go)\//.test(path)) return 'internal'
    const [, name, file = 'list'] = /^([^@]+)\/@(?:latest|v\/([^/]+))$/.exec(unescaped(path) ?? '') ?? []
    if (name === undefined) return undefined
    const { version, kind } = splitFile(file) ?? {}
    if (version === undefined) return file === 'list' ? 'generated' : undefined
    return kind === 'info' ? 'generated' : { name, version, cachedAs: file }
  },
}
