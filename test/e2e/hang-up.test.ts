/** SIGHUP, which a dropped SSH session sends, ends no command in silence. */
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { startCli } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test.each([
  // It cleans up and exits by itself.
  ['backup create DIR', { signal: null }],
  ['export', { signal: 'SIGHUP' }],
  ['node decommission n1', { signal: 'SIGHUP' }],
])('`%s` says that it was interrupted, and leaves no files', async (line, exit) => {
  using folder = temporaryFolder()
  // It never answers, so the command is still running when the signal arrives.
  await using server = createServer((socket) => socket.resume().on('error', () => {})).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const words = line.split(' ').map((word) => (word === 'DIR' ? join(folder.path, 'backup') : word))
  const cli = startCli([...words, '--endpoints', `127.0.0.1:${(server.address() as AddressInfo).port}`])
  await once(server, 'connection')
  cli.child.kill('SIGHUP')
  expect(await cli.ended).toMatchObject({ ...exit, stderr: expect.stringContaining('received SIGHUP') })
  expect(readdirSync(folder.path, { recursive: true }).filter((name) => name !== 'backup')).toEqual([])
})
