import { parseByteSize } from '../../src/model/byte-size.js'
import { bareNamespace } from '../../src/model/typed-namespace.js'
import { type Form, option, refuseTaken, sign, type Typed } from './form.js'

const removeQuota: Form = {
  commands: ({ namespace = '' }) => [['cluster', 'quota', namespace, '--none']],
  send: ({ namespace = '' }, signing) => sign(signing, 'setQuota', { namespace: bareNamespace(namespace) }),
}

/** The command keeps a limit that it is not given, so an empty field needs `--none` first. `limited` is set if there is a quota. */
function dropsLimit({ bytes, versions, limited }: Typed): boolean {
  return !bytes !== !versions && limited !== undefined
}

export const STORAGE_FORMS = {
  setQuota: {
    commands(typed) {
      const limits = [...option('bytes', typed.bytes), ...option('versions', typed.versions)]
      const set = ['cluster', 'quota', typed.namespace || 'NAMESPACE', ...(limits[0] ? limits : ['--none'])]
      return [...(dropsLimit(typed) ? removeQuota.commands(typed) : []), set]
    },
    async send(typed, signing) {
      const { namespace = '', bytes, versions } = typed
      refuseTaken(bareNamespace(namespace), typed.taken, 'a quota for')
      const bytesMax = bytes ? parseByteSize(bytes, 'bytes') : undefined
      const versionsMax = versions ? Number(versions) : undefined
      if (dropsLimit(typed)) await removeQuota.send(typed, signing)
      await sign(signing, 'setQuota', { namespace: bareNamespace(namespace), bytesMax, versionsMax })
    },
  },
  removeQuota,
} satisfies Record<string, Form>
