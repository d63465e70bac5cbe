/** Real processes are killed and stopped under load. packages/app/daemon/test/failover.test.ts has the other cases. */
import { expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import { noAutoSplit, runs, still, TestCluster } from '../harness/cluster.ts'
import { startWriters } from '../harness/writers.ts'

const PATIENT = { timeoutMs: 60_000, unreachablePatienceMs: 60_000 }

async function kill(cluster: TestCluster, ...names: string[]) {
  const pids = names.map((name) => cluster.node(name).pid)
  for (const name of names) cluster.signal(name, 'SIGKILL')
  await until(`${names} have ended`, () => !pids.some(runs))
}

/** Counts up by compare-and-set, which fails if the previous step was lost or a retry is applied again. */
async function count(client: SnapshotClient, from: number, to: number) {
  for (let at = from; at < to; at++) {
    const result = await client.compareAndSet('counter', { expect: at === 0 ? null : `${at - 1}`, value: `${at}` })
    expect({ at, ...result }).toEqual({ at, succeeded: true })
  }
}

test('kill -9 of the leader under load, and then of all nodes, loses no acknowledged write', async () => {
  await using cluster = await TestCluster.up({ env: noAutoSplit })
  using client = cluster.client(PATIENT)
  const writers = startWriters(client, { count: 8, pauseMs: 20 })
  try {
    await count(client, 0, 20)
    const leader = await cluster.leader()
    await Promise.all([count(client, 20, 60), client.get('counter').then(() => kill(cluster, leader))])
    await cluster.ok(['cluster', 'start', leader])
    await cluster.caughtUp(leader)
    await until('enough writes are acknowledged', () => writers.acknowledged.size > 100)
    await kill(cluster, 'n1', 'n2', 'n3')
  } finally {
    // Closing the client ends the writes that are waiting for a node.
    const stopped = writers.stop()
    client.close()
    await stopped
  }
  await cluster.ok(['cluster', 'up', '--detach'])
  using reader = cluster.client(PATIENT)
  expect(await writers.missing(reader)).toEqual([])
  await count(reader, 60, 61)
})

test('SIGTERM of the leader under load transfers its leadership, and the process exits with 0', async () => {
  // With this timeout, only a transfer changes the leader.
  await using cluster = await TestCluster.up({ env: { ...still, BASE_KV_RAFT_ELECTION_TIMEOUT_MS: '30000' } })
  using client = cluster.client(PATIENT)
  const writers = startWriters(client, { count: 8, pauseMs: 20 })
  try {
    await count(client, 0, 20)
    const leader = await cluster.leader()
    await Promise.all([count(client, 20, 60), cluster.ok(['cluster', 'stop', leader])])
    // It stepped down before it ended. After an ordinary election it would have ended as the leader.
    expect(cluster.logText(leader)).toMatch(/\bstops\b.*\bfollows\b.*\bstopped\b/s)
    const { nodes } = JSON.parse((await cluster.run(['cluster', 'status', '-o', 'json'])).stdout)
    expect(nodes).toContainEqual(expect.objectContaining({ name: leader, exit: expect.objectContaining({ code: 0 }) }))
    expect(await cluster.leader()).not.toBe(leader)
    await count(client, 60, 61)
  } finally {
    await writers.stop()
  }
  expect(await writers.missing(client)).toEqual([])
})
