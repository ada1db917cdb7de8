const TOOL = 'tool'

/** Shows the commands of the tool that somebody chose last. */
export function rememberTool(): void {
  const choices = [...document.querySelectorAll<HTMLInputElement>(`input[name=${TOOL}]`)]
  const last = choices.find(({ value }) => value === localStorage.getItem(TOOL))
  if (last !== undefined) last.checked = true
  for (const choice of choices)
    choice.addEventListener('change', () => localStorage.setItem(TOOL, choice.value))
}

export function copyOnClick(): void {
  if (navigator.clipboard === undefined) return
  document.documentElement.dataset.clipboard = ''
  document.addEventListener('click', async ({ target: button }) => {
    if (!(button instanceof HTMLElement) || !button.matches('button.copy')) return
    await navigator.clipboard.writeText(button.previousElementSibling?.textContent ?? '')
    button.textContent = 'Copied'
    setTimeout(() => {
      button.textContent = 'Copy'
    }, 1_500)
  })
}
