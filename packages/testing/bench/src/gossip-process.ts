/**
 * A process that runs only gossip, so that its resource use is gossip's cost to a node. Its store has a few ranges and
 * constantly changing metrics. It reports its traffic rarely, because each report costs as much as a probe.
 */
import { randomUUID } from 'node:crypto'
import { hostId, silentLog } from '@base-kv/base'
import { realClock, realRandom, realTimers } from '@base-kv/process'
import { Overlay } from '@base-kv/overlay'
import { startRpcServer } from '@base-kv/rpc'

const RANGES = 30

const [address = '', ...seeds] = process.argv.slice(2)
const host = hostId(randomUUID())
const voters = [randomUUID(), randomUUID(), randomUUID()]
const store = { id: randomUUID(), hostId: host, name: 'kv.store', node: address, address }
const ranges = Array.from({ length: RANGES }, (_, i) => ({
  id: `117800189594321032_${i}`,
  state: 'Normal',
  role: i % 3 === 0 ? 'Leader' : 'Follower',
  startKey: Buffer.from(`key-${i}`),
  config: { voters },
  statistics: { dataSize: 1e6, keys: 1e4 },
}))

const overlay = new Overlay(
  { host, cluster: 'bench', address, seeds, secret: 'bench' },
  {
    clock: realClock,
    timers: realTimers,
    random: realRandom,
    log: silentLog,
    describe: () => [{ ...store, statistics: { 'cpu.usage': Math.random() / 50, 'disk.free': 1e9 }, ranges }],
  },
)
await startRpcServer({ bind: address, services: [overlay.service], log: silentLog })
await overlay.start(address)
setInterval(() => {
  const { sentBytes, receivedBytes } = overlay.traffic
  const members = overlay.members().filter(({ state }) => state === 'alive').length
  process.stdout.write(`${JSON.stringify({ atMs: Date.now(), members, sentBytes, receivedBytes })}\n`)
}, 5_000)
