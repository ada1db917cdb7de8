/** Returns the lines that name a registry in the settings of cargo. */
export function cargoConfig(registryUrl: string): string {
  return `[registries.ggen-market]
index = "sparse+${registryUrl}/index/"
credential-provider = ["cargo:token"]`
}

/**
 * Returns the page to which `cargo login` sends people if the web UI cannot make a token. It says how to get a token: only their own key can make one.
 * @param registryUrl address of the cargo registry, without a slash at the end
 */
export function loginPage(registryUrl: string): string {
  return `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width">
<title>A token for cargo</title>
<style>
  :root { color-scheme: light dark }
  body { font: 1rem/1.5 system-ui, sans-serif; max-width: 44rem; margin: 3rem auto; padding: 0 1rem }
  pre { padding: .8rem 1rem; border: 1px solid #8886; border-radius: .4rem; overflow-x: auto }
</style>
<h1>A token for cargo</h1>
<p>1. Name this registry in <code>~/.cargo/config.toml</code>:</p>
<pre>${cargoConfig(escaped(registryUrl))}</pre>
<p>2. Make a token that can publish. This needs an account, which an admin of the registry gives you.</p>
<pre>ggen-market token create cargo --role publisher</pre>
<p>3. Give it to cargo:</p>
<pre>cargo login --registry ggen-market</pre>
<p>Then publish and use crates:</p>
<pre>cargo publish --registry ggen-market
cargo add NAME --registry ggen-market</pre>
</html>
`
}

function escaped(text: string): string {
  return text.replace(/[&<>"]/g, (each) => `&#${each.charCodeAt(0)};`)
}
