import { LIMITS } from '../../src/model/limit.js'
import { ChangeForm, Field } from '../change-form.js'

/** Asks for the reason, and for the name as a confirmation. */
export function TakedownForm({
  change,
  name,
  values,
}: {
  readonly change: 'takedown' | 'takedownImage'
  readonly name: string
  readonly values: Readonly<Record<string, string>>
}) {
  return (
    <ChangeForm change={change} values={values}>
      <Field
        label="Reason. Every reader sees it, so keep the secret out"
        name="reason"
        isLong
        required
        maxLength={LIMITS.takedownReasonLengthMax}
      />
      <Field label={`This cannot be undone. Type ${name} to confirm`} name="confirmed" isLong required />
      <button type="submit" class="danger signs">
        Take down
      </button>
    </ChangeForm>
  )
}
