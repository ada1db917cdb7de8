import { ACCOUNT_FORMS } from './account-forms.js'
import { WEBHOOK_FORMS } from './webhook-forms.js'

/** Every change that can be made on a page. */
export const FORMS = {
  ...ACCOUNT_FORMS,
  ...WEBHOOK_FORMS,
}

export type FormName = keyof typeof FORMS
