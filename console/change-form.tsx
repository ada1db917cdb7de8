import type { ComponentChildren, InputHTMLAttributes } from 'preact'
import type { FormName } from './forms/forms.js'
import { Command } from './parts.js'

/** A form for changes that the key of the browser signs. A script fills in the command that does the same. */
export function ChangeForm({
  change,
  values = {},
  class: className = 'fields',
  children,
}: {
  readonly change: FormName
  /** Fields that the reader does not choose. */
  readonly values?: Readonly<Record<string, string>>
  readonly class?: string
  readonly children: ComponentChildren
}) {
  return (
    // Without the script, GET would put a typed secret into the address.
    <form method="post" class={className} data-change={change}>
      {Object.entries(values).map(([name, value]) => (
        <input type="hidden" name={name} value={value} />
      ))}
      {children}
      <p class="refusal" role="alert" />
      <div class="same">
        <span class="soft">As a command</span>
        <Command>
          <span data-fill="command" />
        </Command>
      </div>
    </form>
  )
}

/** Returns the values of a form that adds to a list, and must replace nothing in it. */
export function takenIn(list: readonly { readonly name: string }[]) {
  return { taken: list.map(({ name }) => name).join('\n') }
}

/** A button that says what it will do, and does it only after a second one. */
export function AskedChange({
  id,
  label,
  title,
  change,
  values,
  fields,
  children,
}: {
  /** Unique on the page. */
  readonly id: string
  readonly label: string
  readonly title: string
  readonly change: FormName
  readonly values: Readonly<Record<string, string>>
  /** Fields that the reader fills in, such as a reason. */
  readonly fields?: ComponentChildren
  readonly children: ComponentChildren
}) {
  return (
    <>
      <button type="button" class="link signs" popovertarget={id} aria-label={title}>
        {label}
      </button>
      <dialog id={id} popover aria-labelledby={`${id}-title`}>
        <ChangeForm change={change} values={values} class="asked">
          <h2 id={`${id}-title`}>{title}?</h2>
          <p>{children}</p>
          {fields && <div class="fields">{fields}</div>}
          <p class="actions">
            <button type="submit">{label}</button>
            <button type="button" class="link" popovertarget={id} popovertargetaction="hide">
              Cancel
            </button>
          </p>
        </ChangeForm>
      </dialog>
    </>
  )
}

/** A form that opens below its title. It shows only if the browser has a key of the reader. */
export function FoldedChange({
  title,
  label,
  children,
  ...form
}: {
  readonly title: string
  /** Of its button. */
  readonly label: string
} & Parameters<typeof ChangeForm>[0]) {
  return (
    <details class="signs">
      <summary>{title}</summary>
      <ChangeForm {...form}>
        {children}
        <button type="submit">{label}</button>
      </ChangeForm>
    </details>
  )
}

export function Choice({
  label,
  name,
  values,
  value: chosen,
}: {
  readonly label: string
  readonly name: string
  /** Each is a value, or a value and its text. */
  readonly values: readonly (string | readonly [value: string, text: string])[]
  readonly value?: string | undefined
}) {
  return (
    <label>
      {label}
      <select name={name}>
        {values.map((each) => {
          const [value, text] = typeof each === 'string' ? [each, each] : each
          return (
            <option value={value} selected={value === chosen}>
              {text}
            </option>
          )
        })}
      </select>
    </label>
  )
}

type FieldProps = {
  readonly label: string
  readonly name: string
  readonly isLong?: boolean
} & InputHTMLAttributes

export function Field({ label, isLong = false, ...input }: FieldProps) {
  return (
    <label class={isLong ? 'long' : undefined}>
      {label}
      <input autocomplete="off" autocapitalize="off" spellcheck={false} {...input} />
    </label>
  )
}

export function Checkbox({
  label,
  ...input
}: {
  readonly label: string
  readonly name: string
  readonly value?: string
  readonly checked?: boolean
}) {
  return (
    <label class="check">
      <input {...input} type="checkbox" />
      {label}
    </label>
  )
}

export function NameField() {
  return <Field label="Name" name="name" required maxLength={64} placeholder="bob" />
}

export function ScopeField({ required = false }: { readonly required?: boolean }) {
  const placeholder = required ? '@acme or @acme/web' : 'everywhere, or @acme'
  return <Field label="Scope" name="scope" required={required} placeholder={placeholder} />
}

export function DaysField(given: { readonly value?: string; readonly required?: boolean }) {
  return (
    <Field
      label="Expires in days"
      name="days"
      type="number"
      min="1"
      max="9999"
      class="short"
      placeholder="never"
      {...given}
    />
  )
}

export function KeyField() {
  const hint = '64 hex digits, or the PEM of ggen-market keys export'
  const pattern = String.raw`\s*([0-9A-Fa-f]{64}|-----BEGIN PUBLIC KEY-----.*)\s*`
  return (
    <Field
      label="Public key"
      name="publicKey"
      isLong
      required
      pattern={pattern}
      title={hint}
      placeholder={hint}
    />
  )
}
