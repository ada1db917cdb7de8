const KIB = 1024
const MIB = 1024 * KIB

/** Limits on showing what is in packages. Each name ends in its unit. */
export const FILE_LIMITS = {
  /** A larger file is only listed. */
  fileBytesMax: 16 * MIB,
  /** An archive is cached in blocks. Each has the files that begin within this many bytes. */
  blockBytes: 16 * MIB,
  /** A zip is read from its end, so a worker holds all of it. A larger one is not browsed. */
  zipBytesMax: 128 * MIB,
  /** Of the list of all files of an archive. */
  listingBytesMax: 64 * MIB,
  /** A larger text is neither shown nor compared. */
  textBytesMax: 4 * MIB,
  textLinesMax: 200_000,
  /** A longer text has no syntax colours. */
  colouredLengthMax: 512 * KIB,
  /** A longer line is cut. */
  lineLengthMax: 2_000,
  /** What one page shows: entries of a folder, changed files, lines, and the HTML of those lines. */
  folderEntriesMax: 250,
  changedFilesMax: 100,
  pageLinesMax: 5_000,
  pageLengthMax: 1 * MIB,
  /** Lines of one file on a page with several. */
  changeLinesMax: 600,
  /** What one page of changes reads. */
  comparedBytesMax: 8 * MIB,
  comparedBlocksMax: 4,
  /** After this much processor time, a text has no colours, a diff is not the shortest one, and a page of changes leaves out the other files. */
  stepMs: 2_000,
  cachedArchiveBytesMax: 192 * MIB,
  cachedPageBytesMax: 32 * MIB,
  /** Of the files that are on their way to browsers. Small ones fit into the buffer of a socket, and do not count. */
  sendingBytesMax: 128 * MIB,
  smallFileBytesMax: 64 * KIB,
} as const
