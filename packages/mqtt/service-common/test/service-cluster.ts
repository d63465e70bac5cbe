/** A scripted cluster that runs one service, with a caller and a wall clock that only the test moves. */
import type { Clock } from '@base-kv/base'
import type { StateCaller } from '@base-kv/state-client'
import type { Coprocessor } from '@base-kv/range'
import { entriesOf, splitAt, startStores, type StoreNode } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { gatewayCaller } from '../src/index.ts'

export type ServiceCluster = Awaited<ReturnType<typeof startService>>

/** `node`, `caller` and the inspecting functions refer to the first store. */
export async function startService(
  name: string,
  makeCoprocessor: (deps: { readonly clock: Clock }, node: StoreNode) => Coprocessor,
  stores = 1,
) {
  const time = { nowMs: 1_800_000_000_000 }
  const clock: Clock = { monotonicMs: () => performance.now(), wallMs: () => time.nowMs }
  const cluster = await startStores(stores, {
    service: name,
    makeCoprocessor: (node) => makeCoprocessor({ clock }, node),
  })
  const node = cluster.nodes[0]!
  const direct = gatewayCaller(node.gateway, { store: name, clock, deadline: null })
  const caller: StateCaller = { ...direct, call: (call) => node.run(() => direct.call(call)) }
  return {
    name,
    cluster,
    node,
    /** The wall clock of the coprocessors and of `caller`. */
    time,
    clock,
    caller,
    /** Splits at `key`, or at the nearest key that the service allows, and waits until both halves serve. */
    async split(key: Uint8Array): Promise<void> {
      const id = await splitAt(cluster, key)
      await until('every store knows the leaders of both halves', () =>
        cluster.nodes.every(({ store }) => {
          const ranges = [...store.ranges]
          return ranges.some((one) => one.id === id) && ranges.every((one) => one.confirmed && one.describe().leader)
        }),
      )
    },
    /** The fan-out split hints of the range that contains `key`. */
    hints: (key: Uint8Array) =>
      node
        .rangeAt(key)!
        .describe()
        .hints.filter(({ type }) => type === 'fanout_split_hinter'),
    get rangeCount() {
      return [...node.store.ranges].length
    },
    /** All stored keys, as Latin-1. */
    async keys(): Promise<string[]> {
      const ranges = await Promise.all([...node.store.ranges].map(({ id }) => entriesOf(node, id)))
      return ranges.flat().map(([key]) => Buffer.from(key).toString('latin1'))
    },
  }
}
