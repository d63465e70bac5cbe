/** One store of a service, with a gateway before it: what a service's commands meet on a node, without the network. */
import type { Clock } from '@base-kv/base'
import type { Coprocessor, Range } from '@base-kv/range'
import { defaultGatewayOptions, Gateway } from '@base-kv/server'
import type { Store } from '@base-kv/store'
import { until } from '@base-kv/test-kit'
import { clock, startServing, timers } from '../../../base-kv/store/test/cluster.ts'
import { gatewayCaller } from '../src/index.ts'

const NAME = 'a.store'

export const gatewayTo = (stores: ReadonlyMap<string, Store>): Gateway =>
  new Gateway(defaultGatewayOptions, {
    stores,
    forwarder: { forward: () => false, reachable: () => [] },
    directory: { leaderOfKey: () => null, leaderOfRange: () => null, ranges: () => [] },
    clock,
    timers,
  })

export async function oneStore(makeCoprocessor: (deps: { readonly clock: Clock }) => Coprocessor) {
  const time = { nowMs: 1_800_000_000_000 }
  const wall: Clock = { monotonicMs: () => clock.monotonicMs(), wallMs: () => time.nowMs }
  const cluster = await startServing(1, { makeCoprocessor: () => makeCoprocessor({ clock: wall }) })
  const { store } = cluster.nodes[0]!
  const gateway = gatewayTo(new Map([[NAME, store]]))
  return {
    /** The test's: of the store, and of callers who say nothing else. */
    time,
    store,
    gateway,
    clock: wall,
    timers,
    caller: gatewayCaller(gateway, { store: NAME, clock: wall, deadline: null }),
    /** Cuts the range that has the key there, or near it. */
    async split(key: Uint8Array): Promise<void> {
      const range = store.rangeOf(key) as Range
      await range.split(key)
      await until('both halves are led', () => [...store.ranges].every((one) => one.isLeader && one.confirmed))
    },
    /** Of what is in demand, in the range that has the key. */
    hints: (key: Uint8Array) =>
      (store.rangeOf(key) as Range).describe().hints.filter(({ type }) => type === 'fanout_split_hinter'),
    get rangeCount() {
      return [...store.ranges].length
    },
    /** All keys that are there. */
    async keys(): Promise<string[]> {
      const found: string[] = []
      for (const { id } of store.ranges) {
        await using view = cluster.nodes[0]!.storage.data.range(id).readView()
        await using pages = view.scan('user', { start: null, end: null })
        for (let page = await pages.next(); page.length > 0; page = await pages.next()) {
          for (const [key] of page) found.push(Buffer.from(key).toString('latin1'))
        }
      }
      return found
    },
    name: NAME,
    [Symbol.asyncDispose]: () => cluster[Symbol.asyncDispose](),
  }
}
