import { fileURLToPath } from 'node:url'

/** rolldown's options for both bundles of the command line: dist/cli and dist/cli.tgz. */
export const BUNDLE = {
  cwd: fileURLToPath(new URL('../..', import.meta.url)),
  input: 'src/main.ts',
  tsconfig: 'tsconfig.json',
  platform: 'node',
  transform: { target: 'node20.19' },
  // Programs that import the package load OpenTelemetry only if they use it. Here, prom-client brings it anyway.
  checks: { ineffectiveDynamicImport: false },
  resolve: { mainFields: ['module', 'main'] },
  // A constant keeps its name, so the code of a stack trace can be read.
  optimization: { inlineConst: false },
}

export const BUNDLE_OUTPUT = {
  // Node reads ASCII faster than UTF-8.
  charset: 'ascii',
  comments: { jsdoc: false },
  chunkFileNames: '[name].js',
}
