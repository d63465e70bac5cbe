/** The CPU cost of an unwatched put at each range level: one replica on disk in this process, without any network. */
import { type Clock, hostId, silentLog, type Timers } from '@base-kv/base'
import { KvCommand, KvCoprocessor, KvRuntime } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { defaultRaftOptions } from '@base-kv/raft'
import { defaultCompactionOptions } from '@base-kv/range'
import { openStorage, poolReads } from '@base-kv/storage'
import { PeerStatuses, noCopyRates, Store } from '@base-kv/store'
import { seededRandom, until } from '@base-kv/test-kit'
import { VALUE_BYTES } from '../call-body.ts'

const IN_FLIGHT = 256
const PUTS = 400 * IN_FLIGHT

const clock: Clock = { monotonicMs: () => performance.now(), wallMs: () => Date.now() }
const timers: Timers = {
  after(delayMs, run) {
    const timer = setTimeout(run, delayMs)
    return () => clearTimeout(timer)
  },
}

/** @returns microseconds of CPU per put, in all threads */
export async function putCost(directory: string, level: number): Promise<number> {
  const store = await openStore(directory)
  try {
    if (level > 1) await store.enableLevel(level)
    await store.bootstrap([store.id])
    const range = await until('a leader', () =>
      [...store.ranges].find((one) => one.isLeader && one.confirmed && one.level === level),
    )
    const value = Buffer.alloc(VALUE_BYTES, 'v')
    const random = seededRandom(1)
    const bodies = Array.from({ length: PUTS }, () =>
      v1.PutRequest.encode({ key: Buffer.from(`key/${random.below(2 ** 32)}`), value }).finish(),
    )
    const put = (body: Uint8Array) =>
      new Promise<void>((resolve, reject) =>
        range.propose(KvCommand.put, body, (error) => (error ? reject(error) : resolve())),
      )
    const before = process.cpuUsage()
    for (let at = 0; at < PUTS; at += IN_FLIGHT) await Promise.all(bodies.slice(at, at + IN_FLIGHT).map(put))
    const { user, system } = process.cpuUsage(before)
    return (user + system) / PUTS
  } finally {
    await store.close()
  }
}

async function openStore(directory: string): Promise<Store> {
  const deps = { clock, timers, log: silentLog }
  const fail = (cause: unknown): never => {
    throw new Error('the benchmark store failed', { cause })
  }
  const range = { raft: defaultRaftOptions, compaction: defaultCompactionOptions }
  return new Store(
    {
      name: 'kv.store',
      node: 'bench',
      host: hostId('bench'),
      address: '',
      attributes: {},
      tickMs: 50,
      range,
    },
    {
      ...deps,
      storage: await openStorage(
        { directory, cluster: 'bench', onPoison: fail, ballastBytes: 0, diskFreeShareMin: 0 },
        deps,
      ),
      poolReads,
      copyRates: noCopyRates,
      random: seededRandom(1),
      transport: {
        send() {},
        reachable: () => [],
        pullSnapshot: fail,
        statuses: new PeerStatuses(),
        slowLinks: () => [],
        probeLinks: async () => {},
        nodeOf: () => null,
      },
      soon: (run) => void setImmediate(run),
      makeCoprocessor: () => new KvCoprocessor({ valueBytesMax: VALUE_BYTES }, new KvRuntime({}, deps)),
      knownEpoch: () => null,
      gossipedStores: () => [],
      loopBusyMs: () => 0,
      loopCpuMs: () => 0,
      cpuUsage: () => 0,
      changed() {},
    },
  )
}
