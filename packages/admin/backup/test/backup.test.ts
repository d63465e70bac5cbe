import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, jest } from '@jest/globals'
import { KvError, silentLog } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { memoryNetwork } from '@base-kv/rpc'
import {
  currentSimulation,
  get,
  put,
  startEmptyStores,
  startStores,
  stopTimeDuringFileIo,
  test,
} from '@base-kv/sim/stores'
import { backupPath } from '../src/backup-service.ts'
import { BackupService, createBackup, restoreStore, verifyBackup } from '../src/index.ts'
import { gapsBetween } from '../src/key-gaps.ts'

const ADDRESS = 'node:1'
const quiet = () => {}

/** One store with one key, its backup service, and a backup of it in `good`. */
async function start(options: { level?: number } = {}) {
  stopTimeDuringFileIo()
  const root = mkdtempSync(join(tmpdir(), 'base-kv-backup-'))
  currentSimulation().defer(() => rmSync(root, { recursive: true }))
  const cluster = await startStores(1, options)
  const node = await cluster.leader()
  await put(cluster, 'key', 'value')
  const services = ['kv.store']
  const dueChecks = new Set<() => void>()
  const service = new BackupService({
    stores: new Map([['kv.store', node.store]]),
    timers: {
      after(_ms, run) {
        dueChecks.add(run)
        return () => void dueChecks.delete(run)
      },
    },
    log: silentLog,
    plan: () => ({ cluster: 'test', address: ADDRESS, services, leaders: [ADDRESS] }),
    record: async () => {},
  })
  /** Runs the service's session checks, which are due once a second. */
  const passSeconds = (seconds: number) => {
    for (let i = 0; i < seconds; i++) for (const run of [...dueChecks]) if (dueChecks.delete(run)) run()
  }
  const network = memoryNetwork()
  network.serve(ADDRESS, [service.table])
  const connect = () => network.openChannel('client', ADDRESS)
  const create = (directory: string, { progress = quiet, openChannel = connect } = {}) =>
    createBackup(
      { directory, endpoints: [ADDRESS], timeoutMs: 0 },
      { openChannel, progress, signal: new AbortController().signal },
    )
  const good = join(root, 'good')
  await create(good)
  return { root, good, node, services, dueChecks, passSeconds, connect, create }
}

test('a level 1 backup is restored at the serving level, in a new epoch and with an empty request table', async () => {
  const { good } = await start({ level: 1 })
  const target = await startEmptyStores(1)
  const node = target.nodes[0]!
  const { ranges } = await verifyBackup(good, quiet)
  await node.run(() =>
    restoreStore(node.storage, { directory: good, ranges, epoch: 7n, floor: 5_000, progress: quiet }),
  )
  node.crash()
  await node.start()
  expect(await get(target, 'key')).toBe('value')
  expect(node.described).toMatchObject({ id: '7_0', level: 5, requestPosition: 5_000 })
  // The restore has raised it. An upgrade would take the floor from the clock.
  expect(node.range.floor).toBe(5_000)
})

test.each(['000000.range', 'manifest.json'])('any changed byte, truncation or loss of %s is detected', async (name) => {
  const { good } = await start()
  const path = join(good, name)
  const original = readFileSync(path)
  const variants = [...original.keys()].map((at) => original.map((byte, i) => (i === at ? byte ^ 1 : byte)))
  for (const bytes of [...variants, original.subarray(0, -1), Buffer.alloc(0), null]) {
    rmSync(path)
    if (bytes) writeFileSync(path, bytes)
    await expect(verifyBackup(good, quiet)).rejects.toMatchObject({ code: 'Corrupt' })
  }
  writeFileSync(path, original)
  await verifyBackup(good, quiet)
})

test('a failed backup leaves no files and no session, and a non-empty directory is refused', async () => {
  const { root, good, services, dueChecks, create } = await start()
  const failed = join(root, 'failed')
  const progress = () => {
    throw new KvError('Unreachable', 'connection lost')
  }
  await expect(create(failed, { progress })).rejects.toThrow('connection lost')
  services.push('inbox.store')
  await expect(create(failed)).rejects.toThrow('a range of inbox.store has no leader')
  expect([existsSync(failed), dueChecks.size]).toEqual([false, 0])
  await expect(create(good)).rejects.toThrow('is not empty')
})

test('a read that the node refused unprocessed is sent again, a few times', async () => {
  const { root, connect, create } = await start()
  const createAfter = (refusals: number) =>
    create(join(root, `refused-${refusals}`), {
      openChannel() {
        const channel = connect()
        const serverStream = channel.serverStream.bind(channel)
        channel.serverStream = async function* (...args) {
          if (refusals-- > 0) throw new KvError('Unreachable', 'the connection takes no more calls')
          yield* serverStream(...args)
        }
        return channel
      },
    })
  expect((await createAfter(2)).ranges).toMatchObject([{ keys: 1 }])
  await expect(createAfter(3)).rejects.toThrow('takes no more calls')
})

test('a node that is low on disk sends a backup, and a transfer that the node aborts says why', async () => {
  const { root, node, passSeconds, create } = await start()
  const { openBackup } = node.store
  let pauseSeconds = 1
  node.disk.fill('low')
  jest.spyOn(node.store, 'openBackup').mockImplementation(() => {
    const backup = openBackup.call(node.store)
    const read = backup.read.bind(backup)
    backup.read = async function* (...args) {
      for await (const chunk of read(...args)) {
        yield chunk
        passSeconds(pauseSeconds)
      }
    }
    return backup
  })
  expect((await create(join(root, 'low'))).ranges).toMatchObject([{ keys: 1 }])
  pauseSeconds = 60
  await expect(create(join(root, 'aborted'))).rejects.toThrow('aborted the backup: its client is idle')
})

test('sessions are bounded, and end when idle', async () => {
  const { passSeconds, connect } = await start()
  const channel = connect()
  const hold = (session: string, holdMs = 1) =>
    channel.unary(backupPath('Hold'), v1.BackupHoldRequest.encode({ session, holdMs }).finish())
  const confirm = (session: string) =>
    channel.unary(backupPath('Confirm'), v1.BackupSessionRequest.encode({ session }).finish())
  await expect(hold('a', 60_000)).rejects.toMatchObject({ code: 'BadRequest' })
  for (const session of 'abcd') await hold(session)
  await expect(hold('e')).rejects.toThrow('already running')
  passSeconds(59)
  await confirm('a')
  passSeconds(1)
  await expect(confirm('b')).rejects.toThrow('its client is idle')
  await expect(confirm('e')).rejects.toThrow('has ended')
  await confirm('a')
})

test.each<[string, string | null]>([
  ['-', ''],
  ['m- -m', ''],
  ['', '-'],
  ['-m', 'm-'],
  ['m-', '-m'],
  ['-a m-', 'a-m'],
  ['c-d g-h', '-c d-g h-'],
  ['- -', null],
  ['- m-', null],
  ['-a -b', null],
  ['-x m-', null],
])('the ranges "%s" leave the gaps "%s"', (spans, expected) => {
  const ranges = (spans.match(/\S+/g) ?? []).map((span) =>
    span.split('-').map((key) => (key ? Buffer.from(key) : null)),
  )
  const gaps = gapsBetween(ranges.map(([start, end]) => ({ start: start!, end: end! })))
  expect(gaps?.map(({ start, end }) => `${start ?? ''}-${end ?? ''}`).join(' ') ?? null).toBe(expected)
})
