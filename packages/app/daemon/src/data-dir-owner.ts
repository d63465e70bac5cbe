/**
 * Records which node owns a data directory. Two nodes with swapped directories would serve each other's stores at the
 * wrong addresses. That loses no data, but is always a mistake.
 */
import { dirname } from 'node:path'
import { KvError } from '@base-kv/base'
import type { DurableFile } from '@base-kv/overlay'

/** Name within the data directory. */
export const OWNER_FILE = 'node-name'

/** @throws KvError BadConfig if another node owns the directory */
export async function checkOwner(file: DurableFile, node: string): Promise<void> {
  const owner = await ownerIn(file)
  if (owner === undefined || owner === node) return
  throw new KvError('BadConfig', `data directory ${dirname(file.path)} belongs to node "${owner}", not "${node}"`, {
    hint: `correct node.name or dataDir; to rename the node, delete ${file.path}`,
  })
}

/** Call it after the stores are open, because their locks exclude other processes. */
export async function claimDataDir(file: DurableFile, node: string): Promise<void> {
  if ((await ownerIn(file)) !== node) await file.write(`${node}\n`)
}

/** Undefined for a new directory, or if a crash prevented the owner from being written. */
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
