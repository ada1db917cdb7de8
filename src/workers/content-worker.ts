// A process of the pool that reads content.

import { serveJobs } from '../runtime/content/serve-jobs.js'
import { SERVED_READERS } from './served-readers.js'
import { workerFile } from './worker-file.js'

await serveJobs(SERVED_READERS, workerFile('watchdog-worker'))
