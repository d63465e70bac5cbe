/** Stores whose followers send snapshots, and a record of who sends them. */
import {
  converged,
  eagerCompaction,
  ids,
  lead,
  put,
  sleep,
  startStores,
  type StoreCluster,
  type StoreClusterOptions,
  type StoreNode,
} from '@base-kv/sim/stores'

export const MIB = 2 ** 20
export const CHUNKS = 12
export const CHUNK_BYTES = 4_096
const compaction = { ...eagerCompaction.compaction, patienceMs: 60_000 }

export interface Setup {
  /** CPU usage by node name. Default: 0.5. */
  readonly cpu?: Record<string, number>
  readonly zones?: Record<string, string>
  /** The node whose replica reports that it is behind with applying its log. */
  readonly applyingLate?: string
  readonly leaving?: Record<string, string>
  /** The node to which a node reports a slow link. */
  readonly slowLinks?: Record<string, string>
  readonly options?: StoreClusterOptions
}

/** Voters a, b and c, of which a leads, and the empty stores d, e and f. */
export async function start(setup: Setup = {}) {
  const { cpu = {}, zones = {}, leaving = {}, applyingLate, options } = setup
  let cluster: StoreCluster | undefined
  const gossipedStores = () =>
    (cluster?.nodes ?? []).map(({ id, name }) => ({
      id,
      ranges: name === applyingLate ? [{ id: cluster!.nodes[0]!.range.id, applyLagMs: 5_000 }] : [],
      leaving: leaving[name] ?? 'no',
      slowLinks: cluster!.nodes.filter((one) => one.name === setup.slowLinks?.[name]).map((one) => one.id),
      attributes: { zone: zones[name] ?? 'one' },
      statistics: { 'cpu.usage': cpu[name] ?? 0.5 },
    }))
  const c = (cluster = await startStores(3, {
    ...eagerCompaction,
    compaction,
    limits: { snapshotChunkBytes: CHUNK_BYTES },
    ...options,
    wrapDeps: () => ({ gossipedStores }),
  }))
  for (let left = 3; left > 0; left--) await c.add().start()
  await lead(c, '', c.nodes[0]!)
  for (let i = 0; i < CHUNKS; i++) await put(c, `large-${i}`, `${i}`.padEnd(CHUNK_BYTES, 'x'))
  await converged(c, c.nodes.slice(0, 3))
  // The first check of the simulated connections makes the leader probe its followers.
  await sleep(2 * (options?.raft?.electionTimeoutMs ?? 300))
  /** Every header, as "sender>receiver", with a plus if it resumes. */
  const copies: string[] = []
  const script: Pick<StoreCluster, 'onChunk'> = { onChunk: () => {} }
  c.onChunk = (delivery) => {
    const { from, to, chunk } = delivery
    if (chunk.snapshot) copies.push(`${from.name}>${to.name}${chunk.resumed ? '+' : ''}`)
    return script.onChunk(delivery)
  }
  const nodes = (names: string): StoreNode[] => names.split('').map((name) => c.nodes.find((one) => one.name === name)!)
  /** One attempt, so that a change which gives up fails the test. */
  const moveTo = (names: string) => {
    const [leader] = nodes('a')
    return leader!.run(() => leader!.range.admin.changeReplicas({ voters: ids(nodes(names)), learners: [] }))
  }
  return { c, copies, script, nodes, moveTo }
}
