// The thread of a WebAssembly plugin.
import { createRequire } from 'node:module'
import { runPlugin } from '../plugin/plugin-program.js'

runPlugin(createRequire(import.meta.url))
