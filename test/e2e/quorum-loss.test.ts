/** What clients, probes and metrics show on a node that has lost its quorum, and that the cluster recovers. */
import { afterAll, beforeAll, beforeEach, expect, test } from '@jest/globals'
import { limits, toKvError } from '@base-kv/base'
import type { SnapshotClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import { still, TestCluster } from '../harness/cluster.ts'
import { metricExceeds, metricTotal } from '../harness/metrics.ts'
import { unaryPut } from '../harness/unary-call.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ env: still, failover: true })
  // The tests write only to the first range.
  await cluster.kv.split({ key: 'x' })
})
beforeEach(() => cluster.replicated())
afterAll(() => cluster?.close())

const allBut = (...names: string[]) => cluster.names.filter((name) => !names.includes(name))

/** Clients that are already connected: building a flood can block this process for longer than the connect timeout. */
async function connectedClients(name: string): Promise<SnapshotClient[]> {
  const clients = [1, 2, 3].map(() => cluster.client({ endpoints: [cluster.rpcAddress(name)], timeoutMs: 3_000 }))
  for (const client of clients) await until('a client has connected', () => client.get('key').then(() => true))
  return clients
}

/** Sends more writes than the node can queue. @returns the distinct outcomes: `ok` or an error code */
async function flood(clients: readonly SnapshotClient[]): Promise<string[]> {
  const outcomes = clients.flatMap((client, number) =>
    Array.from({ length: limits.pendingCommandsMax / 2 }, (_, i) =>
      client.put(`queue/${number}/${i}`, 'v').then(
        () => 'ok',
        (thrown: unknown) => toKvError(thrown).code,
      ),
    ),
  )
  return [...new Set(await Promise.all(outcomes))]
}

test('a leader whose followers are paused refuses a flood of writes, and its admin API reports the outage', async () => {
  const leader = await cluster.leader()
  const landscape = () => cluster.admin<unknown[]>(leader, '/store/landscape?store_name=kv.store')
  const isStale = (headers: Headers) => Number(headers.get('x-picture-age-ms')) > 2_000
  const clients = await connectedClients(leader)
  for (const name of allBut(leader)) cluster.signal(name, 'SIGSTOP')
  try {
    // The node refuses for lack of room or of a leader. The outcome of the other writes is unknown; none is acknowledged.
    const outcomes = await flood(clients)
    expect(outcomes).toContain('TryLater')
    expect(['TryLater', 'Unreachable', 'OutcomeUnknown', 'DeadlineExceeded']).toEqual(expect.arrayContaining(outcomes))

    await until('the landscape is served, and marked as stale', async () => {
      const { status, headers } = await landscape()
      return status === 200 && isStale(headers)
    })
    await until('strict readiness fails and names the ranges', async () => {
      const { status, json } = await cluster.admin<{ detail: string }>(leader, '/readyz?strict')
      return status === 503 && /^2 ranges have no leader: /.test(json.detail)
    })
    await until('plain readiness succeeds and counts them', async () => {
      const { status, json } = await cluster.admin<{ leaderlessCount: number }>(leader, '/readyz')
      return status === 200 && json.leaderlessCount === 2
    })
  } finally {
    for (const name of allBut(leader)) cluster.signal(name, 'SIGCONT')
  }

  await until('the landscape is complete and current', async () => {
    const { json, headers } = await landscape()
    return json.length === 3 && !isStale(headers)
  })
  await cluster.ready()
  await cluster.kv.put('resumed', 'yes')
  expect(await cluster.kv.get('resumed')).toBeDefined()
})

test('the metrics show the loss of the leader and then of the quorum; requests are refused until it is back', async () => {
  await until('all ranges are available', async () => (await metricTotal(cluster, 'ranges_unavailable')) === 0)
  const first = await cluster.leader()
  const changes = await metricTotal(cluster, 'leader_changes_total', allBut(first))
  await cluster.stop(first, 'SIGKILL')
  await cluster.kv.put('key', 'after the failover')
  await metricExceeds(cluster, 'leader_changes_total', changes, allBut(first))
  await metricExceeds(cluster, 'follower_lag_entries', 0, allBut(first))
  await metricExceeds(cluster, 'ranges_under_replicated', 0, allBut(first))

  const survivor = await cluster.leader()
  await cluster.stop(allBut(first, survivor)[0]!, 'SIGKILL')
  // The node refuses shortly before the deadline. If that response is late, a write's outcome is unknown to the caller.
  const readRefusal = /^error TRY_LATER: (timed out after|no response within) 2000 ms/
  const writeRefusal = /^error (TRY_LATER: timed out after|OUTCOME_UNKNOWN: no response within) 2000 ms/
  const reading = cluster.run(['get', 'key', '--timeout', '2s'])
  await until('the survivor has stepped down', async () => (await cluster.range()).leader === null)
  await metricExceeds(cluster, 'ranges_unavailable', 0, [survivor])
  await metricExceeds(cluster, 'ranges_leaderless', 0, [survivor])

  const writing = cluster.run(['put', 'key', 'refused', '--timeout', '2s'])
  const status = cluster.run(['status'])
  const refused = 'request_errors_total{store="kv.store",code="TryLater"}'
  const before = await metricTotal(cluster, refused, [survivor])
  await expect(unaryPut(cluster.rpcAddress(survivor), 'key', 'refused')).rejects.toMatchObject({
    code: 'TryLater',
    message: expect.stringContaining('no leader'),
  })
  expect(await metricTotal(cluster, refused, [survivor])).toBeGreaterThan(before)
  expect((await reading).stderr).toMatch(readRefusal)
  expect((await writing).stderr).toMatch(writeRefusal)
  expect(await status).toMatchObject({ code: 69, stdout: expect.stringContaining('no leader') })

  for (const name of allBut(survivor)) cluster.startNode(name)
  await cluster.ready()
  await cluster.kv.put('key', 'after the outage')
})
