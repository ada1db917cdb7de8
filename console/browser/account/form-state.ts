/** Keeps a form from being sent twice. */
export function hold(form: ParentNode, isHeld: boolean): void {
  for (const button of form.querySelectorAll('button')) button.disabled = isHeld
}

/** The fields that the reader has changed. */
const edited = new WeakSet<EventTarget>()
document.addEventListener('input', ({ target }) => target && edited.add(target))

/** Notes what was typed into all forms but one. Returns a function that puts it back after the page was shown anew. */
export function keepInput(sent: HTMLFormElement): () => void {
  const fields = () => [...document.querySelectorAll<HTMLInputElement>('form[data-change] [name]')]
  const typed = fields().filter((field) => edited.has(field) && field.form !== sent)
  const kept = new Map(typed.map((field) => [keyOf(field), field]))
  return () => {
    for (const field of kept.size === 0 ? [] : fields()) {
      const old = kept.get(keyOf(field))
      if (old === undefined || old.isConnected) continue
      edited.add(Object.assign(field, { value: old.value, checked: old.checked }))
      field.closest('details')?.toggleAttribute('open', old.closest('details')?.open)
    }
  }
}

/** Hidden fields tell the forms of one kind apart. */
function keyOf({ form, name, type, value }: HTMLInputElement): string {
  const hidden = [...(form?.querySelectorAll<HTMLInputElement>('[type=hidden]') ?? [])].map(
    (each) => each.value,
  )
  return JSON.stringify([form?.dataset.change, hidden, name, /checkbox|radio/.test(type) && value])
}

/** Shows a text in the first alert of a part of the page. */
export function explain(form: ParentNode, text: string): void {
  // Commands stand between backticks.
  const parts = text.split('`').map((part, at) => {
    if (at % 2 === 0) return part
    const command = document.createElement('code')
    command.textContent = part
    return command
  })
  form.querySelector('[role=alert]')?.replaceChildren(...parts)
}

/** Shows an error with its help, and lets the reader try again. */
export function explainError(form: ParentNode, error: unknown): void {
  const { message, help } = error as Error & { readonly help?: string }
  explain(form, [message, help].flatMap((text) => (text ? [sentence(text)] : [])).join(' '))
  hold(form, false)
}

function sentence(text: string): string {
  return `${text.charAt(0).toUpperCase()}${text.slice(1).replace(/\.$/, '')}.`
}
