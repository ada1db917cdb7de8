import { serveJobs } from '../../src/runtime/content/serve-jobs.js'
import { workerFile } from '../../src/workers/worker-file.js'
import { FAULTY_READERS } from './faulty-readers.js'

await serveJobs(Object.values(FAULTY_READERS), workerFile('watchdog-worker'))
