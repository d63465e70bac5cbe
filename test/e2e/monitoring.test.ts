/** Metrics follow what happens to a real cluster, and match the guide and the alert rules. */
import { execFile, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { still, TestCluster } from '../harness/cluster.ts'

const docs = new URL('../../docs/', import.meta.url)
const WITHIN_MS = 90_000

let cluster: TestCluster
beforeAll(async () => void (cluster = await TestCluster.up({ env: still })), 120_000)
afterAll(() => cluster?.close())

const scrape = async (node: string) => (await adminCall(cluster.node(node).admin, '/metrics')).text

/** The sum over `nodes` of the series whose text starts with `base_kv_` and `prefix`. */
async function total(prefix: string, nodes = ['n1', 'n2', 'n3']): Promise<number> {
  const lines = (await Promise.all(nodes.map(scrape))).join('\n').split('\n')
  const series = lines.filter((line) => line.startsWith(`base_kv_${prefix}`))
  if (series.length === 0) throw new Error(`no series starts with ${prefix}`)
  return series.reduce((sum, line) => sum + Number(line.split(' ').at(-1)), 0)
}

const exceeds = (prefix: string, floor: number, nodes?: string[]) =>
  until(`${prefix} exceeds ${floor}`, async () => (await total(prefix, nodes)) > floor, WITHIN_MS)

/** One attempt, without the routing and retries of the client library. */
async function put(node: string, key: string): Promise<void> {
  const channel = openChannel(cluster.node(node).rpc, {})
  try {
    const request = v1.PutRequest.encode({ key: Buffer.from(key), value: Buffer.from('v') }).finish()
    await channel.unary('/basekv.v1.KV/Put', request, { deadlineMs: 30_000 })
  } finally {
    channel.close()
  }
}

test('the guide lists every metric and alert, and the alerts use only metrics that exist', async () => {
  const guide = readFileSync(new URL('monitoring.md', docs), 'utf8')
  const rules = readFileSync(new URL('prometheus/alerts.yaml', docs), 'utf8')
  const exported: string[] = (await scrape('n1')).match(/(?<=^# TYPE )\w+/gm)!
  expect([...exported, ...rules.match(/BaseKv\w+/g)!].filter((name) => !guide.includes(`\`${name}\``))).toEqual([])
  const used = (guide + rules).match(/base_kv_\w+/g)!.map((name) => name.replace(/_(bucket|count)$/, ''))
  expect(used.filter((name) => !exported.includes(name))).toEqual([])
})

/**
 * Rejects unless promtool exits with 0. Asynchronous, because a blocked event loop would not see the nodes close their idle
 * HTTP connections, and the next request would be sent on a closed one.
 */
function promtool(args: string[], input?: string) {
  const running = promisify(execFile)('promtool', args, { cwd: new URL('prometheus', docs) })
  running.child.stdin!.end(input)
  return running
}

const hasPromtool = spawnSync('promtool', ['--version']).status === 0
if (!hasPromtool) process.stderr.write('skipped, alert rules: no promtool; Debian has it in prometheus\n')
;(hasPromtool ? test : test.skip)(
  'promtool accepts the metrics, and each alert fires only when it should',
  async () => {
    expect(await promtool(['check', 'metrics'], await scrape('n1'))).toMatchObject({ stderr: '' })
    expect(await promtool(['test', 'rules', 'alerts.test.yaml'])).toMatchObject({ stderr: '' })
  },
  60_000,
)

test('a request is counted once, whether or not it is forwarded', async () => {
  const writes = 'request_duration_seconds_bucket{store="kv.store",op="write",le="+Inf"}'
  const [before, fsyncs] = [await total(writes), await total('log_fsync_duration_seconds_count')]
  const errors = await total('request_errors_total')
  for (const node of ['n1', 'n2', 'n3']) await expect(put(node, '')).rejects.toThrow()
  expect(await total(writes)).toBe(before + 3)
  expect(await total('request_errors_total')).toBe(errors + 3)
  await cluster.ok(['put', 'k', 'v', '--timeout', '30s'])
  expect(await total('log_fsync_duration_seconds_count')).toBeGreaterThan(fsyncs)
  await exceeds('grpc_errors_total{code="BadRequest"}', 0)
  await exceeds('keys{', 0)
  await exceeds('data_bytes', 0)
}, 180_000)

test('a repair counts a balancer move and a snapshot', async () => {
  await cluster.ok(['range', 'replicas', '--voters', 'n1,n2'])
  const [sent, installed] = [await total('snapshots_sent_total'), await total('snapshots_installed_total', ['n3'])]
  await cluster.ok(['balancer', 'enable', 'replica-count'])
  await exceeds('balancer_moves_total{store="kv.store",kind="changeReplicas"', 0)
  await exceeds('snapshots_installed_total', installed, ['n3'])
  await exceeds('snapshots_sent_total', sent)
  await until('three voters', async () => (await cluster.range()).voters.length === 3, WITHIN_MS)
  await cluster.caughtUp('n3')
}, 180_000)

test('losing the leader, and then the quorum, shows on the survivors', async () => {
  const leader = await cluster.leader()
  const others = ['n1', 'n2', 'n3'].filter((node) => node !== leader) as [string, string]
  await until('all ranges are available', async () => (await total('ranges_unavailable')) === 0, WITHIN_MS)
  cluster.signal(leader, 'SIGKILL')
  await cluster.ok(['put', 'k', 'w', '--timeout', '30s'])
  await exceeds('leader_changes_total', 0, others)
  await exceeds('follower_lag_entries', 0, others)
  await exceeds('ranges_under_replicated', 0, others)

  const [last, second] = others
  cluster.signal(second, 'SIGKILL')
  await exceeds('ranges_unavailable', 0, [last])
  await exceeds('ranges_leaderless', 0, [last])
  const refused = 'request_errors_total{store="kv.store",code="TryLater"}'
  const before = await total(refused, [last])
  await expect(put(last, 'k')).rejects.toMatchObject({ code: 'TryLater' })
  expect(await total(refused, [last])).toBeGreaterThan(before)
}, 180_000)
