import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, jest, test } from '@jest/globals'
import { KvError, silentLog } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcServer, startRpcServer } from '@base-kv/rpc'
import { startEmpty, startServing, type TestCluster } from '../../../base-kv/store/test/cluster.ts'
import { backupPath } from '../src/backup-service.ts'
import { tiles } from '../src/consistent-cut.ts'
import { BackupService, createBackup, restoreStore, verifyBackup } from '../src/index.ts'

const root = mkdtempSync(join(tmpdir(), 'base-kv-backup-'))
const good = join(root, 'good')
const quiet = () => {}
const dueChecks = new Set<() => void>()
let services = ['kv.store']
let cluster: TestCluster
let service: BackupService
let server: RpcServer

const create = (directory: string, progress = quiet) =>
  createBackup(
    { directory, endpoints: [server.address], timeoutMs: 0 },
    { openChannel: (address) => openChannel(address, {}), progress, signal: new AbortController().signal },
  )

function passSeconds(seconds: number): void {
  for (let i = 0; i < seconds; i++) for (const run of [...dueChecks]) if (dueChecks.delete(run)) run()
}

beforeAll(async () => {
  cluster = await startServing(1)
  await cluster.put('key', 'value')
  service = new BackupService({
    stores: new Map([['kv.store', cluster.nodes[0]!.store]]),
    timers: {
      after(_ms, run) {
        dueChecks.add(run)
        return () => void dueChecks.delete(run)
      },
    },
    log: silentLog,
    plan: () => ({ cluster: 'test', address: server.address, services, leaders: [server.address] }),
  })
  server = await startRpcServer({ bind: '127.0.0.1:0', services: [service.table], log: silentLog })
  await create(good)
})

afterAll(async () => {
  await server.close(0)
  await service.close()
  await cluster[Symbol.asyncDispose]()
  rmSync(root, { recursive: true })
})

test('a level 1 backup is restored at level 1, in a new epoch and with an empty request table', async () => {
  await using target = await startEmpty(1)
  const node = target.nodes[0]!
  const { ranges } = await verifyBackup(good, quiet)
  await restoreStore(node.storage, { directory: good, ranges, epoch: 7n, floor: 5_000, progress: quiet })
  await node.crash()
  await node.start()
  expect(await target.get('key')).toBe('value')
  expect(node.described).toMatchObject({ id: '7_0', level: 1, requestPosition: 5_000 })
  expect(node.store.level).toBe(1)
})

test.each(['000000.range', 'manifest.json'])('any changed byte, truncation or loss of %s is detected', async (name) => {
  const path = join(good, name)
  const original = readFileSync(path)
  const variants = [...original.keys()].map((at) => original.map((byte, i) => (i === at ? byte ^ 1 : byte)))
  for (const bytes of [...variants, original.subarray(0, -1), Buffer.alloc(0), null]) {
    rmSync(path)
    if (bytes) writeFileSync(path, bytes)
    await expect(verifyBackup(good, quiet)).rejects.toMatchObject({ code: 'Corrupt' })
  }
  writeFileSync(path, original)
})

test('a failed backup leaves no files and no session, and a non-empty directory is refused', async () => {
  const failed = join(root, 'failed')
  await expect(
    create(failed, () => {
      throw new KvError('Unreachable', 'connection lost')
    }),
  ).rejects.toThrow('connection lost')
  services = ['kv.store', 'inbox.store']
  await expect(create(failed)).rejects.toThrow('a range of inbox.store has no leader')
  services = ['kv.store']
  expect([existsSync(failed), dueChecks.size]).toEqual([false, 0])
  await expect(create(good)).rejects.toThrow('is not empty')
})

test('a read that the node refused unprocessed is sent again, a few times', async () => {
  const createAfter = (refusals: number) =>
    createBackup(
      { directory: join(root, `refused-${refusals}`), endpoints: [server.address], timeoutMs: 0 },
      {
        openChannel(address) {
          const channel = openChannel(address, {})
          const serverStream = channel.serverStream.bind(channel)
          channel.serverStream = async function* (...args) {
            if (refusals-- > 0) throw new KvError('Unreachable', 'the connection takes no more calls')
            yield* serverStream(...args)
          }
          return channel
        },
        progress: quiet,
        signal: new AbortController().signal,
      },
    )
  expect((await createAfter(2)).ranges).toMatchObject([{ keys: 1 }])
  await expect(createAfter(3)).rejects.toThrow('takes no more calls')
})

test('a transfer that the node aborts says why', async () => {
  const node = cluster.nodes[0]!
  const { openBackup } = node.store
  const spy = jest.spyOn(node.store, 'openBackup').mockImplementation(() => {
    const backup = openBackup.call(node.store)
    const read = backup.read.bind(backup)
    backup.read = async function* (...args) {
      for await (const chunk of read(...args)) {
        yield chunk
        node.lowSpace = true
        passSeconds(1)
      }
    }
    return backup
  })
  try {
    await expect(create(join(root, 'aborted'))).rejects.toThrow('aborted the backup: the disk is nearly full')
  } finally {
    spy.mockRestore()
    node.lowSpace = false
  }
})

test('sessions are bounded, and end when idle or when the disk is nearly full', async () => {
  const channel = openChannel(server.address, {})
  const hold = (session: string, holdMs = 1) =>
    channel.unary(backupPath('Hold'), v1.BackupHoldRequest.encode({ session, holdMs }).finish())
  const confirm = (session: string) =>
    channel.unary(backupPath('Confirm'), v1.BackupSessionRequest.encode({ session }).finish())
  try {
    await expect(hold('a', 60_000)).rejects.toMatchObject({ code: 'BadRequest' })
    for (const session of 'abcd') await hold(session)
    await expect(hold('e')).rejects.toThrow('already running')
    passSeconds(59)
    await confirm('a')
    passSeconds(1)
    await expect(confirm('b')).rejects.toThrow('its client is idle')
    await expect(confirm('e')).rejects.toThrow('has ended')
    await confirm('a')
    cluster.nodes[0]!.lowSpace = true
    passSeconds(1)
    await expect(confirm('a')).rejects.toThrow('the disk is nearly full')
  } finally {
    cluster.nodes[0]!.lowSpace = false
    channel.close()
  }
})

test.each([
  ['-', true],
  ['-m m-', true],
  ['-m', false],
  ['m-', false],
  ['-a m-', false],
  ['- -', false],
  ['-x m-', false],
])('views %s tile the key space: %s', (spans, expected) => {
  const views = spans.split(' ').map((span) => span.split('-').map((key) => Buffer.from(key)))
  expect(tiles(views.map(([start, end]) => ({ startKey: start!, endKey: end! })))).toBe(expected)
})
