/** Returns, for each tool for images, the commands that log it in. @param token absent for an anonymous reader */
export function imageSetupLines(url: string, token: string | undefined): Record<string, string[]> {
  const login =
    token === undefined ? `ggen-market login ${url}` : `echo ${token} | ggen-market login ${url} --token`
  const setup = (tool: string) => [
    `npm install --global ${url}/cli.tgz`,
    login,
    `ggen-market setup ${tool} ${url}`,
  ]
  return { docker: setup('docker'), podman: setup('podman'), helm: setup('helm') }
}
