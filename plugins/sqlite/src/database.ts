import Database from 'better-sqlite3'
import { MarketplaceError } from 'ggen-marketplace/order'

/** Tells SQLite files of registries from those of other programs: `ggen` in ASCII. */
const APPLICATION_ID = 0x6767_656e
/** Version of all tables. */
const FORMAT = 1
/** How long a write waits for another program that writes to the file. This process does nothing else meanwhile. */
const BUSY_WAIT_MS = 1_000
/** The write-ahead log shrinks to this size once its content is in the file. */
const LOG_KEPT_BYTES = 64 * 1024 * 1024

const TABLES = `
  CREATE TABLE registry_state (key BLOB PRIMARY KEY, value BLOB NOT NULL) WITHOUT ROWID;

  -- A file without a digest is still being written, was damaged, or is being removed. A reader may still have its number.
  CREATE TABLE registry_files (
    file INTEGER PRIMARY KEY AUTOINCREMENT, sha256 TEXT UNIQUE, size_bytes INTEGER NOT NULL DEFAULT 0, damaged_sha256 TEXT);
  CREATE TABLE registry_file_pieces (
    file INTEGER NOT NULL, piece INTEGER NOT NULL, bytes BLOB NOT NULL, PRIMARY KEY (file, piece));

  CREATE TABLE packages (
    package TEXT PRIMARY KEY, namespace TEXT, name TEXT NOT NULL, latest TEXT NOT NULL, kind TEXT NOT NULL,
    description TEXT, license TEXT, published_at TEXT NOT NULL, versions INTEGER NOT NULL, downloads INTEGER NOT NULL);
  CREATE TABLE versions (
    package TEXT NOT NULL, version TEXT NOT NULL, namespace TEXT, name TEXT NOT NULL, kind TEXT NOT NULL,
    description TEXT, license TEXT, published_at TEXT NOT NULL, yanked INTEGER NOT NULL, yank_reason TEXT,
    deprecated TEXT, size_bytes INTEGER, sha256 TEXT, downloads INTEGER NOT NULL, PRIMARY KEY (package, version));
  -- Has a row while both tables are made anew: the key of the state that comes next.
  CREATE TABLE registry_renewal (after_key BLOB NOT NULL);

  PRAGMA application_id = ${APPLICATION_ID};
  PRAGMA user_version = ${FORMAT};
`

/**
 * Opens the database of a registry, and creates its tables in an empty file. Other files stay as they are.
 * @throws CONFIG_INVALID, STORAGE_FAILED, VERSION_UNSUPPORTED; an error of SQLite
 */
export function openDatabase(path: string): Database.Database {
  const database = new Database(path, { timeout: BUSY_WAIT_MS })
  try {
    checkOwner(path, database)
    // Readers in other programs and this process do not wait for each other.
    if (database.pragma('journal_mode = WAL', { simple: true }) !== 'wal') throw noSharedMemory(path)
    database.pragma(`journal_size_limit = ${LOG_KEPT_BYTES}`)
    // Otherwise a file that was taken down would stay in free pages.
    database.pragma('secure_delete = ON')
    return database
  } catch (error) {
    database.close()
    throw error
  }
}

/** Creates the tables in an empty file. @throws CONFIG_INVALID if another program's are there; VERSION_UNSUPPORTED */
function checkOwner(path: string, database: Database.Database): void {
  const owner = database.pragma('application_id', { simple: true })
  const format = Number(database.pragma('user_version', { simple: true }))
  const tables = database.prepare("SELECT name FROM sqlite_schema WHERE type = 'table'").pluck().all()
  if (owner === 0 && tables.length === 0) database.transaction(() => database.exec(TABLES)).immediate()
  else if (owner !== APPLICATION_ID)
    throw new MarketplaceError({
      reason: 'CONFIG_INVALID',
      message: `${path} belongs to another program: it has the tables ${tables.slice(0, 5).join(', ')}`,
      help: 'name a new file; this one was not changed',
    })
  else if (format !== FORMAT)
    throw new MarketplaceError({
      reason: 'VERSION_UNSUPPORTED',
      message: `${path} has format ${format}, and this version of ggen-marketplace-sqlite reads format ${FORMAT}`,
      help: 'install the version of ggen-marketplace-sqlite that wrote it, or a newer one',
    })
}

function noSharedMemory(path: string): MarketplaceError {
  return new MarketplaceError({
    reason: 'STORAGE_FAILED',
    message: `the file system of ${path} does not support the write-ahead log of SQLite`,
    help: 'keep the file on a local disk, and not on a network mount',
  })
}
