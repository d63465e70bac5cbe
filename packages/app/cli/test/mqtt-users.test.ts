import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, jest, test } from '@jest/globals'
import { hashPassword } from '@base-kv/mqtt-broker'
import { removeUser } from '../src/commands/mqtt-users.ts'

test('concurrent edits of a users file all apply', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'base-kv-users-'))
  const print = jest.spyOn(process.stdout, 'write').mockReturnValue(true)
  try {
    const [users, hash] = [join(folder, 'users.yaml'), await hashPassword('secret', 10)]
    const entries = (...names: string[]) =>
      `users:\n${names.map((name) => `  ${name}:\n    password: ${hash}\n`).join('')}`
    writeFileSync(users, entries('a', 'b', 'c', 'kept'))
    await Promise.all(['a', 'b', 'c'].map((name) => removeUser(name, { users })))
    expect([readFileSync(users, 'utf8'), readdirSync(folder)]).toEqual([entries('kept'), ['users.yaml']])
  } finally {
    print.mockRestore()
    rmSync(folder, { recursive: true })
  }
})
