/** A storage write that fails ends the process with exit code 74 at once, and loses nothing that was acknowledged. */
import { spawn } from 'node:child_process'
import { closeSync, openSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { openClient } from '@base-kv/client'
import { ownEnvironment, root } from '../harness/cli.ts'
import { freeBasePort, until } from '@base-kv/test-kit'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const LIMIT_BYTES = 8 * 1024 * 1024

test('a file that may not grow: exit code 74; after a restart all acknowledged writes are there', async () => {
  using folder = temporaryFolder()
  const address = `127.0.0.1:${(await freeBasePort(1)) + 1}`
  const file = join(folder.path, 'node.yaml')
  writeFileSync(
    file,
    `node:\n  name: n1\ndataDir: data\nrpc:\n  bind: "${address}"\nstorage:\n  ballastBytes: 0\n  diskFreeBytesMin: 0\n`,
  )
  /** `ulimit -f` counts in blocks of 512 bytes; a write beyond it fails with EFBIG. */
  const start = (limit: string) => {
    const command = `ulimit -f ${limit}; exec "${process.execPath}" packages/app/cli/main.mjs node start --config "${file}"`
    const child = spawn('/bin/sh', ['-c', command], {
      cwd: root,
      env: { ...process.env, ...ownEnvironment() },
      stdio: ['ignore', 'ignore', 'ignore'],
    })
    const exit = new Promise<number | null>((resolve) => child.on('exit', (code) => resolve(code)))
    return { child, exit }
  }

  const limited = start(String(LIMIT_BYTES / 512))
  const acknowledged: string[] = []
  {
    using client = openClient({ endpoints: [address], timeoutMs: 5_000 })
    await until('it serves', () => client.put('first', 'v').then(() => true))
    let failed = false
    for (let i = 0; !failed && i < 1_000; i++) {
      const key = `large/${String(i).padStart(4, '0')}`
      await client.put(key, Buffer.alloc(256 * 1024, key)).then(
        () => acknowledged.push(key),
        () => (failed = true),
      )
    }
    expect(failed).toBe(true)
  }
  expect(await limited.exit).toBe(74)
  expect(acknowledged.length).toBeGreaterThan(5)

  const again = start('unlimited')
  using client = openClient({ endpoints: [address], timeoutMs: 5_000 })
  await until('it serves again', () => client.get('first').then((value) => value !== undefined))
  for (const key of acknowledged) {
    const value = await client.get(key)
    expect(value && Buffer.from(value).equals(Buffer.alloc(256 * 1024, key))).toBe(true)
  }
  again.child.kill('SIGTERM')
  expect(await again.exit).toBe(0)
})

test('a log that cannot be written stops nobody from serving, nor from stopping', async () => {
  using folder = temporaryFolder()
  const address = `127.0.0.1:${(await freeBasePort(1)) + 1}`
  const file = join(folder.path, 'node.yaml')
  writeFileSync(file, `node: { name: n1 }\ndataDir: data\nrpc: { bind: "${address}" }\nstorage: { ballastBytes: 0 }\n`)
  const full = openSync('/dev/full', 'w')
  const child = spawn(process.execPath, ['packages/app/cli/main.mjs', 'node', 'start', '--config', file], {
    cwd: root,
    env: { ...process.env, ...ownEnvironment() },
    stdio: ['ignore', full, 'ignore'],
  })
  closeSync(full)
  const exit = new Promise<number | null>((resolve) => child.on('exit', (code) => resolve(code)))
  using client = openClient({ endpoints: [address], timeoutMs: 5_000 })
  await until('it serves', () => client.put('k', 'v').then(() => true))
  child.kill('SIGTERM')
  expect(await exit).toBe(0)
})
