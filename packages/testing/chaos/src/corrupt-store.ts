/** Corrupts the files of a stopped node. */
import { readdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { dataPath } from '@base-kv/cli'

/**
 * Inverts one byte in the largest table or write-ahead log of kv.store's data.
 * @returns what it did
 */
export async function corruptStore(folder: string, node: string, dice: number): Promise<string> {
  const database = join(dataPath(folder, node), 'stores', 'kv.store', 'data')
  const names = (await readdir(database)).filter((name) => /\.(ldb|log)$/.test(name))
  const files = await Promise.all(names.map(async (name) => ({ name, bytes: await readFile(join(database, name)) })))
  const [largest] = files.sort((a, b) => b.bytes.length - a.bytes.length)
  if (!largest?.bytes.length) return `${node} has no data to corrupt`
  const { name, bytes } = largest
  // In the first half: corruption in the last record of a log can look like a torn write.
  const at = dice % Math.ceil(bytes.length / 2)
  bytes.writeUInt8(bytes.readUInt8(at) ^ 0xff, at)
  await writeFile(join(database, name), bytes)
  return `inverted byte ${at} of ${name} on ${node}`
}
