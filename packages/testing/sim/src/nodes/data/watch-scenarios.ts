import type { WatchEvent, WatchOptions, WatchSpan } from '@base-kv/client/internal'
import type { NodeCluster } from '../../scripted/node-cluster.ts'
import { lead, mergeAt } from '../../scripted/range-changes.ts'
import { text } from '../../scripted/requests.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, outcomeOf, restartAll, type Scenario, split } from './scenario-steps.ts'

/** Watches until it has caught up. */
export async function catchUp({ client }: NodeCluster, span: WatchSpan, options: WatchOptions = {}) {
  const events: WatchEvent[] = []
  let cursor = ''
  for await (const page of client.watch(span, options).pages()) {
    events.push(...page.events)
    cursor = page.cursor
    if (page.caughtUp) break
  }
  return { events, cursor }
}

/** Grouped by key; the order within a key is kept. */
const summary = (events: readonly WatchEvent[]): string[] =>
  events
    .toSorted((a, b) => Buffer.compare(a.key, b.key))
    .map(({ key, value }) => `${text(key)}=${text(value?.subarray(0, 1)) ?? ''}`)

const putAll = ({ client }: NodeCluster, keys: string, value: string) =>
  client.batch(Array.from(keys, (key) => ({ put: { key, value } })))

export const watchScenarios: Record<string, Scenario> = {
  async 'every cursor resumes exactly, across split, merge and restart'(cluster) {
    const { cursor } = await catchUp(cluster, {})
    await putAll(cluster, 'xbay', '1')
    await split(cluster, 'm')
    // Large enough that a reply must end inside one command, and between two.
    for (const value of '234') await putAll(cluster, 'ba', value.repeat(300_000))
    await putAll(cluster, 'x', '2')
    await mergeAt(cluster, 'm')
    await cluster.client.batch(['y', 'absent'].map((key) => ({ delete: { key } })))
    await restartAll(cluster)
    await putAll(cluster, 'x', '3')
    const changes = await catchUp(cluster, {}, { cursor })
    expectEqual('events', summary(changes.events).join(' '), 'a=1 a=2 a=3 a=4 b=1 b=2 b=3 b=4 x=1 x=2 x=3 y=1 y=')
    await putAll(cluster, 'yz', '5')
    const initial = await catchUp(cluster, {}, { initial: true })
    expectEqual('initial keys', summary(initial.events).join(' '), 'a=4 b=4 x=3 y=5 z=5')
    for (const { events } of [await catchUp(cluster, {}, { cursor }), initial]) {
      for (const [index, event] of events.entries()) {
        const rest = await catchUp(cluster, {}, { cursor: event.cursor })
        expectEqual(`events after number ${index}`, summary(rest.events), summary(events.slice(index + 1)))
      }
    }
  },

  async 'a full history fails only the watches that lost events'(cluster) {
    const busy = await catchUp(cluster, { key: 'a' })
    const quiet = await catchUp(cluster, { key: 'b' })
    for (const value of '123456789') await putAll(cluster, 'a', value.repeat(1_000_000))
    await putAll(cluster, 'b', '1')
    expectEqual('the busy key', await outcomeOf(catchUp(cluster, { key: 'a' }, { cursor: busy.cursor })), 'HistoryLost')
    expectEqual('the quiet key', summary((await catchUp(cluster, { key: 'b' }, { cursor: quiet.cursor })).events), [
      'b=1',
    ])
    expectEqual('a fresh start', summary((await catchUp(cluster, { key: 'a' }, { initial: true })).events), ['a=9'])
  },

  async 'a feed lasts while it is watched, and its lapse is an explicit error'(cluster) {
    const { cursor } = await catchUp(cluster, { key: 'a' }, { keepMs: 10_000 })
    using live = cluster.client.watch({ key: 'b' }, { keepMs: 10_000 })
    const next = live[Symbol.asyncIterator]().next()
    await sleep(25_000)
    await putAll(cluster, 'ab', '1')
    expectEqual('the live watch', summary([(await next).value as WatchEvent]), ['b=1'])
    expectEqual('without a feed', await outcomeOf(catchUp(cluster, { key: 'a' }, { cursor })), 'HistoryLost')
    await catchUp(cluster, { key: 'a' })
    expectEqual('with a new feed', await outcomeOf(catchUp(cluster, { key: 'a' }, { cursor })), 'HistoryLost')
  },

  async 'a recovery invalidates cursors and does not reuse revisions'(cluster, [n1, n2, n3]) {
    const { client } = cluster
    await lead(cluster, 'a', n2)
    await catchUp(cluster, {})
    await sleep(1_500)
    n1.crash()
    const write = async () => (await client.txn({ writes: [{ put: { key: 'a', value: '' } }] })).revision
    const lost = await write()
    const { cursor } = await catchUp(cluster, {})
    const rangeId = (await client.describe()).ranges[0]?.rangeId ?? ''
    n2.crash()
    n3.crash()
    await n1.start()
    await sleep(15_000)
    await client.recover({ rangeId, store: n1.name, lost: [n2.id, n3.id] })
    expectEqual('the revision rises', (await write()) > lost, true)
    expectEqual('the old cursor', await outcomeOf(catchUp(cluster, {}, { cursor })), 'HistoryLost')
  },
}
