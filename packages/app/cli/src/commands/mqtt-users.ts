/** `mqtt add-user` and `mqtt hash-password`. */
import { chown, readFile, realpath, stat } from 'node:fs/promises'
import { KvError } from '@base-kv/base/internal'
import { hashPassword, withUser } from '@base-kv/mqtt-broker/internal'
import { escapeControls } from '../output/escape.ts'
import { readPassword } from '../security/read-password.ts'
import { writeAtomically } from '../security/write-atomically.ts'

interface AddUserFlags {
  readonly users: string
  readonly publish?: readonly string[]
  readonly subscribe?: readonly string[]
  readonly clientId?: readonly string[]
}

export async function printPasswordHash(): Promise<void> {
  process.stdout.write(`${await hashPassword(await readPassword())}\n`)
}

export async function addUser(name: string, { users, publish, subscribe, clientId }: AddUserFlags): Promise<void> {
  const passwordHash = await hashPassword(await readPassword())
  const path = await realpath(users).catch(() => users)
  const before = await stat(path).catch(() => null)
  const text = await readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
    if (cause.code === 'ENOENT') return ''
    throw new KvError('BadConfig', `cannot read ${users} (${cause.code})`, { hint: 'name a readable file', cause })
  })
  const changed = withUser(text, users, { name, passwordHash, publish, subscribe, clientIds: clientId })
  await writeAtomically(path, changed, before ? before.mode & 0o777 : 0o600)
  // A broker that runs as another user must still be able to read a file that root has edited.
  if (before) await chown(path, before.uid, before.gid).catch(() => {})
  process.stdout.write(escapeControls(`saved the user ${name} in ${users}`) + '\n')
}
