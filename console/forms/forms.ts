import { ACCOUNT_FORMS } from './account-forms.js'
import { IMAGE_FORMS } from './image-forms.js'
import { PACKAGE_FORMS } from './package-forms.js'
import { PEOPLE_FORMS } from './people-forms.js'
import { POLICY_FORMS } from './policy-forms.js'
import { PUBLISHER_FORMS } from './publisher-forms.js'
import { SSO_FORMS } from './sso-forms.js'
import { STORAGE_FORMS } from './storage-forms.js'
import { TAKEDOWN_FORMS } from './takedown-forms.js'
import { UPSTREAM_FORMS } from './upstream-forms.js'
import { WEBHOOK_FORMS } from './webhook-forms.js'

/** Every change that can be made on a page. */
export const FORMS = {
  ...ACCOUNT_FORMS,
  ...PEOPLE_FORMS,
  ...SSO_FORMS,
  ...STORAGE_FORMS,
  ...TAKEDOWN_FORMS,
  ...UPSTREAM_FORMS,
  ...WEBHOOK_FORMS,
  ...PACKAGE_FORMS,
  ...IMAGE_FORMS,
  ...POLICY_FORMS,
  ...PUBLISHER_FORMS,
}

export type FormName = keyof typeof FORMS
