import type { Form, Typed } from '../../console/forms/form.js'
import { FORMS, type FormName } from '../../console/forms/forms.js'
import type { AccessChange } from '../../src/access/access-change.js'

/** The public key of every token that these forms make. */
export const TOKEN_KEY = '09'.repeat(32)

/** Returns the changes to access that a form would sign. */
export async function changesOf(name: FormName, typed: Typed, nowMs = Date.now()): Promise<AccessChange[]> {
  const changes: AccessChange[] = []
  const form: Form = FORMS[name]
  await form.send(typed, {
    nowMs,
    change: async (change) => void changes.push(change),
    newToken: async () => TOKEN_KEY,
    setPassword: async () => {},
  })
  return changes
}
