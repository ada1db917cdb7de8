import type { ComponentChildren } from 'preact'

/** Commands to copy, with a tab for each tool. Without scripts, all tools can be chosen too. */
export function ToolTabs({
  lines,
  children,
}: {
  readonly lines: Readonly<Record<string, readonly ComponentChildren[]>>
  readonly children?: ComponentChildren
}) {
  const tools = Object.entries(lines)
  return (
    <div class="install">
      <fieldset>
        <legend class="unseen">Tool</legend>
        {tools.map(([tool], at) => (
          <label>
            <input type="radio" name="tool" value={tool} data-tab={at} checked={at === 0} />
            {tool}
          </label>
        ))}
      </fieldset>
      {tools.flatMap(([tool, all], at) =>
        all.map((line) => (
          <p data-tool={tool} data-tab={at}>
            <code>{line}</code>
            <button type="button" class="copy">
              Copy
            </button>
          </p>
        )),
      )}
      {children}
    </div>
  )
}
