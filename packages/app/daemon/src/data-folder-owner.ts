/**
 * Which node a data folder belongs to, by name. Two nodes that swapped their folders would answer at each other's address
 * for each other's stores: nothing is lost by it, but it is never what somebody wanted.
 */
import { dirname } from 'node:path'
import { KvError } from '@base-kv/base'
import type { DurableFile } from '@base-kv/overlay'

/** In the data folder. */
export const OWNER_FILE = 'node-name'

/** @throws KvError BadConfig when it is another node's */
export async function checkOwner(file: DurableFile, node: string): Promise<void> {
  const owner = await ownerIn(file)
  if (owner === undefined || owner === node) return
  throw new KvError('BadConfig', `data directory ${dirname(file.path)} belongs to node "${owner}", not "${node}"`, {
    hint: `correct node.name or dataDir; to rename the node, delete ${file.path}`,
  })
}

/** Once the stores in the folder are open, and so locked for everybody else. */
export async function claimFolder(file: DurableFile, node: string): Promise<void> {
  if ((await ownerIn(file)) !== node) await file.write(`${node}\n`)
}

/** Undefined for a new folder, and for one whose owner a crash left unwritten. */
async function ownerIn(file: DurableFile): Promise<string | undefined> {
  try {
    return (await file.read())?.trim() || undefined
  } catch (thrown) {
    throw new KvError('BadConfig', `cannot read ${file.path}: ${(thrown as Error).message}`, {
      hint: 'check that dataDir is a directory that this user can read and write',
      cause: thrown,
    })
  }
}
