const ENTITIES: Readonly<Record<string, string>> = { '&': '&amp;', '<': '&lt;', '>': '&gt;', '"': '&quot;' }

/** Returns a text as it stands in an element, or in an attribute with double quotes. */
export function escapedHtml(text: string): string {
  return text.replace(/[&<>"]/g, (each) => ENTITIES[each] as string)
}
