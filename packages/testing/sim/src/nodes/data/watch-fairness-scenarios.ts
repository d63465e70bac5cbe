/** Slow and greedy watchers cannot hold up writers for long, and least of all those of other keys. */
import type { Watch } from '@base-kv/client/internal'
import type { NodeCluster } from '../../scripted/node-cluster.ts'
import { changeReplicas } from '../../scripted/range-changes.ts'
import { sleep } from '../../scripted/simulation.ts'
import { expectEqual, outcomeOf, type Scenario, split } from './scenario-steps.ts'
import { prepare } from './txn-scenarios.ts'
import { catchUp } from './watch-scenarios.ts'

const MB = 1_000_000

/** In simulated time. */
async function durationMs(work: () => Promise<unknown>): Promise<number> {
  const sinceMs = performance.now()
  await work()
  return performance.now() - sinceMs
}

function expectWithin(what: string, tookMs: number, limitMs: number): void {
  expectEqual(`${what} took ${Math.round(tookMs)} ms, which is within ${limitMs}`, tookMs <= limitMs, true)
}

async function putMegabytes({ client }: NodeCluster, key: string, count: number): Promise<void> {
  for (let left = count; left > 0; left--) await client.put(key, Buffer.alloc(MB))
}

/**
 * Reads the watch in the background.
 * @returns a function that counts its events
 */
async function drain(watch: Watch): Promise<() => number> {
  let count = 0
  await watch.ready
  void outcomeOf(
    (async () => {
      for await (const { events } of watch.pages()) count += events.length
    })(),
  )
  return () => count
}

export const watchFairnessScenarios: Record<string, Scenario> = {
  async 'a stalled watcher delays writes of other watched keys only when they fill the history'(cluster) {
    const { client } = cluster
    const received = await drain(client.watch({ prefix: 'other' }))
    using stalled = client.watch({ prefix: 'stalled' })
    await stalled.ready
    let isDone = false
    const parked = putMegabytes(cluster, 'stalled', 6).then(() => (isDone = true))
    await sleep(300)
    expectWithin('a small write', await durationMs(() => client.put('other', '1')), 100)
    expectEqual('the writes of its own keys are waiting', isDone, false)
    expectWithin('large writes', await durationMs(() => putMegabytes(cluster, 'other', 8)), 900)
    await parked
    await sleep(500)
    expectEqual('the events of the other watch', received(), 9)
  },

  async 'a stalled watcher gains no credit by reconnecting'(cluster) {
    const { client } = cluster
    const received = await drain(client.watch({ prefix: 'b' }))
    let isDone = false
    const reconnecting = (async () => {
      for (let count = 0; !isDone; count++) {
        // Each has its own span, so neither its node nor the leader can recognise it.
        const watch = client.watch({ start: 'b', end: `c${count}` })
        setTimeout(() => watch.close(), 1_400)
        await sleep(100)
      }
    })()
    await sleep(500)
    const tookMs = await durationMs(() => putMegabytes(cluster, 'b', 56))
    isDone = true
    await reconnecting
    // The range's credit of 5 s, and 56 MB at 8 MiB/s.
    expectWithin('the writes', tookMs, 12_500)
    await sleep(500)
    expectEqual('the events of the watch that keeps up', received(), 56)
  },

  async 'a watch that resumes beside a lock does not hold back transactions on other keys'(cluster, [, , n3]) {
    const { client } = cluster
    await split(cluster, 'm')
    await changeReplicas(cluster, [n3])
    await split(cluster, 't')
    const { cursor } = await catchUp(cluster, { start: 'm' })
    await prepare(cluster, ['a'], ['x'])
    n3.crash()
    await sleep(3_000)
    for (let count = 0; count < 10; count++) {
      using _resumed = client.watch({ start: 'm' }, { cursor })
      await sleep(100)
      const batch = ['n', 'y'].map((key) => ({ put: { key, value: '' } }))
      expectWithin('a batch', await durationMs(() => client.batch(batch)), 250)
    }
    await n3.start()
  },
}
