/** The part of a page that is shown anew without loading the page. */
const LIVE = '#live'
/** The document gets it after that part was shown anew. */
export const LIVE_EVENT = 'live'

/** Shows the newest state of a part that changes by itself, while somebody looks at it. */
export function refreshLive(): void {
  const everyMs = Number(document.querySelector<HTMLElement>(LIVE)?.dataset.every)
  if (!(everyMs > 0)) return
  const refresh = async () => {
    if (!document.hidden) await replaceLive(location.href).catch(() => markStale())
    setTimeout(refresh, everyMs)
  }
  setTimeout(refresh, everyMs)
}

/**
 * Puts the live part of a page into this one.
 * @returns the title of that page
 */
export async function replaceLive(url: string, signal: AbortSignal | null = null): Promise<string> {
  const answer = await fetch(url, { headers: { accept: 'text/html' }, signal })
  return showLive(await answer.text(), url)
}

/** Does the same with the text of a page. */
export function showLive(text: string, url: string): string {
  const page = new DOMParser().parseFromString(text, 'text/html')
  const [now, next] = [document.querySelector(LIVE), page.querySelector(LIVE)]
  if (now === null || next === null) throw new Error(`${url} has no live part`)
  if (now.innerHTML !== next.innerHTML) now.replaceWith(next)
  document.dispatchEvent(new Event(LIVE_EVENT))
  return page.title
}

function markStale(): void {
  document.querySelector(LIVE)?.setAttribute('data-stale', '')
}
