import type { KeyId } from '../model/metadata.js'
import { isKeyId } from './public-key-argument.js'
import { readUserFile, writeUserFile } from './user-file.js'

const FILE = 'trusted-keys.json'

/** The keys of admins and authors that the user trusts in every project, whatever its lock pins. */
export class TrustedRoots {
  /** @param userFolder undefined if the user has none; then nobody is trusted */
  constructor(private readonly userFolder: string | undefined) {}

  async read(): Promise<ReadonlySet<KeyId>> {
    // A damaged file only means that the user has to say it again.
    const list = await readUserFile(this.userFolder, FILE)
    return new Set(
      Array.isArray(list) ? list.filter((each) => typeof each === 'string' && isKeyId(each)) : [],
    )
  }

  /** Returns whether the key is new in the list. */
  async add(keyId: KeyId): Promise<boolean> {
    const known = await this.read()
    if (!known.has(keyId)) await this.#write([...known, keyId])
    return !known.has(keyId)
  }

  /** Returns whether the key was in the list. */
  async remove(keyId: KeyId): Promise<boolean> {
    const known = await this.read()
    if (known.has(keyId)) await this.#write([...known].filter((each) => each !== keyId))
    return known.has(keyId)
  }

  #write(keyIds: readonly KeyId[]): Promise<void> {
    return writeUserFile(this.userFolder, FILE, JSON.stringify(keyIds))
  }
}
