/** Metrics follow what happens to a real cluster, and match the guide and the alert rules. */
import { execFile, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { allStores, still, TestCluster } from '../harness/cluster.ts'
import { metricExceeds, metricTotal } from '../harness/metrics.ts'
import { unaryPut } from '../harness/unary-call.ts'

const docs = new URL('../../docs/', import.meta.url)

let cluster: TestCluster
beforeAll(async () => void (cluster = await TestCluster.start({ env: still })))
afterAll(() => cluster?.close())

const scrape = async (node: string) => (await cluster.admin(node, '/metrics')).text
const total = (prefix: string, nodes?: string[]) => metricTotal(cluster, prefix, nodes)
const exceeds = (prefix: string, floor: number, nodes?: string[]) => metricExceeds(cluster, prefix, floor, nodes)
const cli = (...args: string[]) => cluster.ok(args, { inProcess: true })

test('the manual lists every metric and alert, and the alerts use only metrics that exist', async () => {
  const guide = readFileSync(new URL('monitoring.md', docs), 'utf8')
  const reference = readFileSync(new URL('http-api.md', docs), 'utf8')
  const rules = readFileSync(new URL('prometheus/alerts.yaml', docs), 'utf8')
  await using withMqtt = await TestCluster.start({ nodes: 1, env: allStores })
  const texts = [await scrape('n1'), (await withMqtt.admin('n1', '/metrics')).text]
  const exported: string[] = texts.join('\n').match(/(?<=^# TYPE )\w+/gm)!
  const listed: string[] = reference.match(/(?<=^\| `)\w+(?=[`{])/gm)!
  expect(exported.filter((name) => !listed.includes(name))).toEqual([])
  expect(rules.match(/BaseKv\w+/g)!.filter((name) => !guide.includes(`\`${name}\``))).toEqual([])
  const used = (guide + reference + rules).match(/base_kv_\w+/g)!.map((name) => name.replace(/_(bucket|count)$/, ''))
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
)

test('a request is counted once, whether or not it is forwarded', async () => {
  const writes = 'request_duration_seconds_bucket{store="kv.store",op="write",le="+Inf"}'
  const [before, fsyncs] = [await total(writes), await total('log_fsync_duration_seconds_count')]
  const errors = await total('request_errors_total')
  for (const endpoint of cluster.endpoints) await expect(unaryPut(endpoint, '', 'v')).rejects.toThrow()
  expect(await total(writes)).toBe(before + 3)
  expect(await total('request_errors_total')).toBe(errors + 3)
  await cluster.kv.put('k', 'v')
  expect(await total('log_fsync_duration_seconds_count')).toBeGreaterThan(fsyncs)
  await exceeds('grpc_errors_total{code="BadRequest"}', 0)
  await exceeds('keys{', 0)
  await exceeds('data_bytes', 0)
})

test('a repair counts a balancer move and a snapshot', async () => {
  await cli('range', 'replicas', '--voters', 'n1,n2')
  const [sent, installed] = [await total('snapshots_sent_total'), await total('snapshots_installed_total', ['n3'])]
  await cli('balancer', 'enable', 'replica-count')
  await exceeds('balancer_moves_total{store="kv.store",kind="changeReplicas"', 0)
  await exceeds('snapshots_installed_total', installed, ['n3'])
  await exceeds('snapshots_sent_total', sent)
  await until('three voters', async () => (await cluster.range()).voters.length === 3)
  await cluster.caughtUp('n3')
  await cli('balancer', 'disable', 'replica-count')
})
