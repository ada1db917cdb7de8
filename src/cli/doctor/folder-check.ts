import { constants } from 'node:fs'
import { access, open, readdir, stat, statfs, unlink } from 'node:fs/promises'
import { dirname, join } from 'node:path'
import { performance } from 'node:perf_hooks'
import { formatBytes } from '../../model/size.js'
import { DISK_CURES } from '../../runtime/file-system.js'
import { fileErrorCodeOf } from '../../runtime/node-file-system-error.js'
import { syncFolder } from '../../runtime/sync-folder.js'
import { type Finding, ok, problem, warning } from './finding.js'

const MIB = 1024 * 1024
const GIB = 1024 * MIB

/** Below this, a node soon cannot write its log. */
const FREE_BYTES_MIN = 512 * MIB
/** Below both of these, it is time to act: a node that receives a new state keeps the old one until it has all of it. */
const FREE_BYTES_LOW = 10 * GIB
const FREE_PART_LOW = 0.1

const PROBE_WRITES = 20
const PROBE_BYTES = 4096
const PROBE_MS_MAX = 2_000
/** Every write waits for the disks of a majority. etcd asks for the same, in its page on hardware. */
const SYNC_MS_HIGH = 10
/** A quarter of the shortest election timeout. */
const SYNC_MS_MAX = 100

/** Types of file systems that are not disks of this machine (statfs(2), linux/magic.h). */
const NETWORK = 'a network or shared file system'
const UNSUITABLE: Readonly<Record<number, { readonly name: string; readonly why: string }>> = {
  26985: { name: 'nfs', why: NETWORK },
  4283649346: { name: 'cifs', why: NETWORK },
  4266872130: { name: 'smb2', why: NETWORK },
  20859: { name: 'smb', why: NETWORK },
  16914839: { name: '9p', why: NETWORK },
  1702057286: { name: 'fuse', why: NETWORK },
  16914836: { name: 'tmpfs', why: 'the memory of this machine, and is lost when it restarts' },
  2035054128: { name: 'overlay', why: 'the layer of a container, and is removed with it' },
}

/**
 * Checks the data folder of a node: its owner, its file system, the free space, and how long a synced write takes. If the folder does not
 * exist yet, checks the folder that it will be made in. Nothing is left behind.
 */
export async function checkFolder(dataFolder: string): Promise<readonly Finding[]> {
  const place = await nearestExisting(dataFolder)
  const isNew = place !== dataFolder
  const name = isNew ? `${dataFolder} (new, in ${place})` : dataFolder
  const owner = await stat(place).catch(() => undefined)
  if (owner === undefined) return [notVisible(place)]
  if (!owner.isDirectory())
    return [problem('folder', `${place} is a file`, 'name another folder with --data or `folder` in [data]')]
  if (!(await isWritable(place))) return [notWritable(place, owner.uid, isNew)]
  const owners = isNew ? [] : await ownersIn(place)
  const folder =
    owners.length > 1
      ? problem(
          'folder',
          `what is in ${place} belongs to different users: ${owners.join(', ')}`,
          `give everything to the user of the node: chown -R USER ${place}`,
        )
      : ok('folder', `${name} can be written to`)
  return [folder, ...(await checkFileSystem(place)), await checkSpace(place), await checkSpeed(place)]
}

/** Returns the path, or what exists of it. */
async function nearestExisting(path: string): Promise<string> {
  for (let at = path; ; at = dirname(at)) {
    const code = await stat(at).then(
      () => undefined,
      (error: NodeJS.ErrnoException) => error.code,
    )
    if ((code !== 'ENOENT' && code !== 'ENOTDIR') || at === dirname(at)) return at
  }
}

function notVisible(path: string): Finding {
  return problem(
    'folder',
    `this user may not look at ${path}`,
    'run this as the user of the node. If you did, make it the owner of the folder around it',
  )
}

async function isWritable(folder: string): Promise<boolean> {
  return access(folder, constants.R_OK | constants.W_OK | constants.X_OK).then(
    () => true,
    () => false,
  )
}

function notWritable(place: string, owner: number, isNew: boolean): Finding {
  const user = process.getuid?.()
  const who = user === undefined ? 'this user' : `user ${user}`
  return problem(
    'folder',
    `${who} may not ${isNew ? 'make a folder in' : 'write to'} ${place}, which belongs to user ${owner}`,
    isNew
      ? 'make the data folder as root, and give it to the user of the node with chown'
      : 'run this as the user of the node. If you did, make it the owner of the folder (chown -R)',
  )
}

/** Returns for each user a name in the folder that belongs to it. After a repair as root there are two. */
async function ownersIn(folder: string): Promise<readonly string[]> {
  const found = new Map<number, string>()
  for (const name of await readdir(folder)) {
    // The file system itself makes this folder, and no node reads it.
    if (name === 'lost+found') continue
    const uid = (await stat(join(folder, name)).catch(() => undefined))?.uid
    if (uid !== undefined && !found.has(uid)) found.set(uid, name)
  }
  return [...found].map(([uid, name]) => `${name} to user ${uid}`)
}

async function checkFileSystem(folder: string): Promise<readonly Finding[]> {
  const { type } = await statfs(folder)
  const unsuitable = UNSUITABLE[type >>> 0]
  if (!(await syncFolder(folder)))
    return [
      problem(
        'folder',
        `the file system of ${folder} cannot sync folders, so written data could be lost in a power failure`,
        'keep the data on a local disk',
      ),
    ]
  if (unsuitable === undefined) return []
  const { name, why } = unsuitable
  return [warning('folder', `${folder} is on ${name}: ${why}`, 'keep the data on a local disk')]
}

async function checkSpace(folder: string): Promise<Finding> {
  const { bavail, blocks, bsize } = await statfs(folder)
  const free = bavail * bsize
  const all = blocks * bsize
  const message = `${formatBytes(free)} of ${formatBytes(all)} are free`
  const help = 'free space on the disk, or make it larger'
  if (free < FREE_BYTES_MIN) return problem('space', message, help)
  if (free < FREE_BYTES_LOW && free < all * FREE_PART_LOW) return warning('space', message, help)
  return ok('space', message)
}

/** Writes to a file that has no name any more, so that nothing is left even if this process is killed. */
async function checkSpeed(folder: string): Promise<Finding> {
  const path = join(folder, `.doctor-${process.pid}`)
  try {
    const file = await open(path, 'wx')
    try {
      await unlink(path)
      return judgeSpeed(await timeSyncs(file))
    } finally {
      await file.close()
    }
  } catch (error) {
    const { code, message } = error as NodeJS.ErrnoException
    return problem('disk speed', `cannot write to ${folder}: ${message}`, DISK_CURES[fileErrorCodeOf(code)])
  }
}

async function timeSyncs(file: Awaited<ReturnType<typeof open>>): Promise<readonly number[]> {
  const block = new Uint8Array(PROBE_BYTES)
  const times: number[] = []
  const beganMs = performance.now()
  while (times.length < PROBE_WRITES && performance.now() - beganMs < PROBE_MS_MAX) {
    const startMs = performance.now()
    await file.write(block, 0, PROBE_BYTES, times.length * PROBE_BYTES)
    await file.datasync()
    times.push(performance.now() - startMs)
  }
  return times
}

function judgeSpeed(times: readonly number[]): Finding {
  const median = times.toSorted((a, b) => a - b)[Math.floor(times.length / 2)] ?? 0
  const message = `a synced write takes ${median.toFixed(1)} ms`
  const help = 'use a local SSD, and find out what else keeps this disk busy (iostat -x 1)'
  if (median >= SYNC_MS_MAX) return problem('disk speed', `${message}: leaders will change often`, help)
  if (median >= SYNC_MS_HIGH) return warning('disk speed', `${message}: every publish waits for that`, help)
  return ok('disk speed', message)
}
