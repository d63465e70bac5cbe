/** A mirror never holds half of a transaction, and keeps advancing. */
import { type SnapshotClient, mirror, type MirrorOptions } from '@base-kv/client/internal'
import { KvCommand, KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { until } from '@base-kv/test-kit'
import type { ClusterNode } from '../../scripted/node-cluster.ts'
import { changeReplicas, lead, mergeAt } from '../../scripted/range-changes.ts'
import { text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, type Scenario, split } from './scenario-steps.ts'
import { prepare } from './txn-scenarios.ts'

const ACCOUNTS = ['a', 'h', 'p', 'x']

/** Records the values of `keys` after each group of changes. */
function observe(client: SnapshotClient, keys: readonly string[], options: MirrorOptions = {}) {
  const states: string[][] = []
  const onChange = () => states.push(keys.map((key) => text(copy.get(key)) ?? ''))
  const copy = mirror(client, {}, { ...options, onChange })
  return { copy, states }
}

const unbalanced = (states: readonly string[][]): string[][] =>
  states.filter((state) => state.reduce((sum, value) => sum + Number(value), 0) !== 0)

/**
 * Transfers between the accounts without a pause.
 * @returns a function that stops them
 */
function transfers(client: SnapshotClient): () => Promise<unknown> {
  let isStopped = false
  const workers = ACCOUNTS.map(async (from, index) => {
    const to = ACCOUNTS[(index + 1) % ACCOUNTS.length] as string
    while (!isStopped) {
      await client
        .transact(async (tx) => {
          const [left, right] = await Promise.all([tx.get(from), tx.get(to)])
          tx.put(from, String(Number(text(left) ?? 0) - index - 1))
          tx.put(to, String(Number(text(right) ?? 0) + index + 1))
        })
        .catch(() => {})
    }
  })
  return () => {
    isStopped = true
    return Promise.all(workers)
  }
}

/**
 * Changes the polls that the node sends.
 * @param change returns the delay of the reply in ms
 */
function interceptPolls(node: ClusterNode, change: (poll: v1.WatchPoll) => number): void {
  const { gateway } = node
  const execute = gateway.execute.bind(gateway)
  gateway.execute = (request, reply) => {
    if (request.write || request.kind !== KvQuery.poll) return execute(request, reply)
    const poll = v1.WatchPoll.decode(request.body)
    const delayMs = change(poll)
    execute({ ...request, body: v1.WatchPoll.encode(poll).finish() }, (...answer) => {
      setTimeout(() => reply(...answer), delayMs)
    })
  }
}

/** The changes of the last range arrive after its fences. */
const delayLastRange = ({ fence, marks }: v1.WatchPoll): number =>
  !fence && text(marks.at(-1)?.span?.end ?? undefined) === undefined ? 60 : 0

async function expectAdvances(when: string, states: readonly string[][]): Promise<void> {
  const count = states.length + 3
  for (let waitedMs = 0; states.length < count && waitedMs < 10_000; waitedMs += 50) await sleep(50)
  expectEqual(`the mirror advances ${when}`, states.length >= count, true)
}

export const watchBoundaryScenarios: Record<string, Scenario> = {
  async 'a mirror stays balanced and advances under load, through splits, merges and crashes'(cluster, nodes) {
    const { client } = cluster
    await split(cluster, 'm')
    const { copy, states } = observe(cluster.openClient(), ACCOUNTS)
    await copy.ready
    const stop = transfers(client)
    await expectAdvances('at first', states)
    await split(cluster, 'e', 't')
    await expectAdvances('after splits', states)
    for (const [index, node] of nodes.entries()) await lead(cluster, ACCOUNTS[index] as string, node)
    await expectAdvances('under new leaders', states)
    await mergeAt(cluster, 'm')
    await expectAdvances('after a merge', states)
    for (const node of nodes) {
      node.crash()
      await node.start()
      await expectAdvances(`after a crash of ${node.name}`, states)
    }
    await stop()
    expectEqual('unbalanced states', unbalanced(states), [])
    const last = await Promise.all(ACCOUNTS.map(async (key) => text(await client.get(key))))
    await until('the mirror has the last state', () => String(states.at(-1)) === String(last))
  },

  async 'mirrors that load under load are balanced, although one range is delivered late'(cluster, nodes) {
    await split(cluster, 'e', 'm', 't')
    for (const node of nodes) interceptPolls(node, delayLastRange)
    const stop = transfers(cluster.client)
    await sleep(100)
    for (let count = 0; count < 12; count++) {
      const { copy, states } = observe(cluster.client, ACCOUNTS)
      await copy.ready
      await expectAdvances('after its load', states)
      copy.close()
      expectEqual('unbalanced states', unbalanced(states), [])
    }
    await stop()
  },

  async 'a mirror waits for an intent whose decision is unavailable, and writers do not wait for it'(cluster, nodes) {
    const { client } = cluster
    const [n1, n2, n3] = nodes
    await split(cluster, 'm')
    await changeReplicas(cluster, [n3])
    await lead(cluster, 'x', n2)
    const statuses: (string | undefined)[] = []
    const states: string[] = []
    const copy = mirror(
      cluster.openClient({ endpoints: [n1.address] }),
      { start: 'm' },
      {
        onStatus: ({ reason }) => statuses.push(reason?.message),
        onChange: () => states.push([...copy].map(({ key }) => text(key)).join(' ')),
      },
    )
    await copy.ready
    await split(cluster, 't')
    await prepare(cluster, ['a'], ['x'])
    n3.crash()
    await sleep(3_000)
    for (let count = 0; count < 100; count++) {
      await sleep(100)
      const sinceMs = performance.now()
      await client.batch(['n', 'y'].map((key) => ({ put: { key, value: String(count) } })))
      expectEqual('a batch beside a waiting fence is prompt', performance.now() - sinceMs < 250, true)
    }
    expectEqual('the mirror in the outage', [states, copy.connected], [[], false])
    expectEqual('the reason', statuses[0]?.includes('cannot find a transaction boundary'), true)
    await n3.start()
    await until('the mirror is back', () => copy.connected && text(copy.get('y')) === '99')
    expectEqual('the keys afterwards', [...new Set(states)], ['n y'])
  },

  async 'a mirror waits for the finish of a committed transaction'(cluster, [n1, n2]) {
    await split(cluster, 'm')
    await lead(cluster, 'a', n1)
    await lead(cluster, 'x', n2)
    const { copy, states } = observe(cluster.client, ['a', 'x'])
    await copy.ready
    const { decide } = await prepare(cluster, ['a'], ['x'])
    // The coordinator's finish is lost, so the janitor has to resolve the intent.
    const execute = n1.gateway.execute.bind(n1.gateway)
    let lost = 0
    n1.gateway.execute = (request, reply) =>
      request.write && request.kind === KvCommand.finish ? void lost++ : execute(request, reply)
    expectEqual('decide', await decide(), 'OK')
    await until('the mirror changes', () => states.length > 0)
    expectEqual('the states', [lost > 0, states], [true, [['new', 'new']]])
  },
}
