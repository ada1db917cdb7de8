/** Puts texts where a page has a place for them. */
export function fill(within: ParentNode, texts: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(texts))
    for (const each of within.querySelectorAll(`[data-fill=${name}]`)) each.textContent = text
}
