import type { Form, PackageCalls, Typed } from '../../console/forms/form.js'
import { FORMS, type FormName } from '../../console/forms/forms.js'
import type { AccessChange } from '../../src/access/access-change.js'

/** The public key of every token that these forms make. */
export const TOKEN_KEY = '09'.repeat(32)

/** Returns the changes to access that a form would sign. @param packages takes its other calls */
export async function changesOf(
  name: FormName,
  typed: Typed,
  nowMs = Date.now(),
  packages = {} as PackageCalls,
): Promise<AccessChange[]> {
  const changes: AccessChange[] = []
  const form: Form = FORMS[name]
  await form.send(typed, {
    nowMs,
    change: async (change) => void changes.push(change),
    newToken: async () => TOKEN_KEY,
    setPassword: async () => {},
    newSecret: () => new Uint8Array(32),
    progress: () => {},
    warn: () => {},
    tryIssuer: async () => [],
    packages,
  })
  return changes
}
