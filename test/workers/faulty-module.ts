// A real worker loads this module through `readerInModule`.
export { FAULTY_READERS as READERS } from './faulty-readers.js'
