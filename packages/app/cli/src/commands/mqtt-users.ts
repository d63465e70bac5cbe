/** `mqtt add-user`, `mqtt remove-user` and `mqtt hash-password`. */
import { chown, readFile, realpath, stat } from 'node:fs/promises'
import { KvError } from '@base-kv/base'
import { hashPassword, usersWarnings, withoutUser, withUser } from '@base-kv/mqtt-broker'
import { escapeControls } from '../output/escape.ts'
import { printWarning } from '../output/print-warning.ts'
import { readPassword } from '../security/read-password.ts'
import { withLockFile } from '../security/with-lock-file.ts'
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
  await editFile(users, { mayCreate: true }, (text) =>
    withUser(text, users, { name, passwordHash, publish, subscribe, clientIds: clientId }),
  )
  // Topics and client IDs may contain commas, so they are not split.
  for (const [flag, items] of Object.entries({ publish, subscribe, 'client-id': clientId })) {
    for (const item of items?.filter((one) => one.includes(',')) ?? [])
      printWarning(`--${flag} "${item}" is saved as one item; repeat --${flag} to give several`)
  }
  process.stdout.write(escapeControls(`saved the user ${name} in ${users}`) + '\n')
}

export async function removeUser(name: string, { users }: { readonly users: string }): Promise<void> {
  await editFile(users, { mayCreate: false }, (text) => withoutUser(text, users, name))
  process.stdout.write(escapeControls(`removed the user ${name} from ${users}`) + '\n')
}

async function editFile(file: string, { mayCreate }: { mayCreate: boolean }, edit: (text: string) => string) {
  const path = await realpath(file).catch(() => file)
  await withLockFile(path, async () => {
    const before = await stat(path).catch(() => null)
    const text = await readFile(path, 'utf8').catch((cause: NodeJS.ErrnoException) => {
      if (cause.code === 'ENOENT' && mayCreate) return ''
      throw new KvError('BadConfig', `cannot read ${file} (${cause.code})`, { hint: 'name a readable file', cause })
    })
    const changed = edit(text)
    await writeAtomically(path, changed, before ? before.mode & 0o777 : 0o600)
    // A broker that runs as another user must still be able to read a file that root has edited.
    if (before)
      await chown(path, before.uid, before.gid).catch(() =>
        printWarning(`the owner or group of ${file} has changed; check that the brokers can read it`),
      )
    for (const warning of usersWarnings(changed, file)) printWarning(warning)
  })
}
