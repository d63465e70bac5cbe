/** Every query of the Grafana dashboard, on a real Prometheus that scrapes two clusters. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { spawnSync } from 'node:child_process'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { ClusterEmitter } from '@base-kv/cluster-emitter'
import { freePorts, until } from '@base-kv/test-kit'
import { adminCall } from '../harness/admin-call.ts'
import { BackgroundProcess } from '../harness/background-process.ts'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { unaryPut } from '../harness/unary-call.ts'

interface Panel {
  id: number
  type: string
  title: string
  description?: string
  datasource?: { uid: string }
  gridPos: { x: number; y: number; w: number; h: number }
  targets?: { expr: string; legendFormat?: string }[]
}
interface Series {
  metric: Record<string, string>
  value: [number, string]
  values: [number, string][]
}
type Variables = Record<string, string>

const dashboard: { panels: Panel[]; templating: { list: { name: string; type: string; query: string }[] } } =
  JSON.parse(readFileSync(join(root, 'docs/prometheus/grafana-dashboard.json'), 'utf8'))
const queries = dashboard.panels.flatMap(({ title, targets = [] }) => targets.map((target) => ({ title, ...target })))
/** Three nodes with all services, and one node with TLS. */
const [MAIN, SECURE] = ['base-kv', 'base-kv-secure']
const DEFAULTS: Variables = { job: MAIN, store: '.*', instance: '.*', __rate_interval: '1m' }
const SETUP_TIMEOUT_MS = 400_000

test('panels have distinct IDs and titles, a description and the chosen data source, and do not overlap', () => {
  const { panels } = dashboard
  expect(new Set(panels.map(({ id }) => id)).size).toBe(panels.length)
  expect(new Set(panels.map(({ title }) => title)).size).toBe(panels.length)
  for (const panel of panels.filter(({ type }) => type !== 'row')) {
    expect(panel).toMatchObject({ description: expect.any(String), datasource: { uid: '${datasource}' } })
  }
  const cells = panels.flatMap(({ gridPos: { x, y, w, h } }) =>
    Array.from({ length: w * h }, (_, i) => `${x + (i % w)},${y + Math.floor(i / w)}`),
  )
  expect(new Set(cells).size).toBe(cells.length)
  expect(panels.filter(({ gridPos: { x, w } }) => x + w > 24)).toEqual([])
})

const canRun = ['prometheus', 'setpriv'].every((tool) => spawnSync(tool, ['--version']).status === 0)
if (!canRun)
  process.stderr.write(
    'skipped, Grafana queries: no prometheus or setpriv; Debian has them in prometheus and util-linux\n',
  )

;(canRun ? describe : describe.skip)('with Prometheus', () => {
  let cluster: TestCluster
  let secure: TestCluster
  let prometheus: BackgroundProcess
  let address: string
  /** Unix times: before the first scrape, with all nodes up, and with n3 down. */
  const at = { start: 0, healthy: 0, degraded: 0 }
  const now = () => Date.now() / 1_000

  async function api<T>(path: string, parameters: Record<string, string>): Promise<T> {
    prometheus.assertRunning()
    const { status, text, json } = await adminCall<{ data: T }>(
      address,
      `/api/v1/${path}?${new URLSearchParams(parameters)}`,
    )
    if (status !== 200) throw new Error(text)
    return json.data
  }

  const interpolate = (expr: string, variables: Variables) =>
    expr.replaceAll(/\$(\w+)/g, (unknown, name: string) => ({ ...DEFAULTS, ...variables })[name] ?? unknown)

  /** The series of a query over the whole run. */
  async function graph(expr: string, variables: Variables = {}) {
    const range = { start: `${at.start}`, end: `${at.degraded + 1}`, step: '1' }
    return (await api<{ result: Series[] }>('query_range', { query: interpolate(expr, variables), ...range })).result
  }

  /** What a panel shows at one time, by legend. */
  async function shown(panel: string, time: number, variables: Variables = {}) {
    const values: Record<string, number> = {}
    for (const { expr, legendFormat = 'value' } of queries.filter(({ title }) => title === panel)) {
      const { result } = await api<{ result: Series[] }>('query', {
        query: interpolate(expr, variables),
        time: `${time}`,
      })
      for (const { metric, value } of result) values[legendOf(legendFormat, metric)] = Number(value[1])
    }
    return values
  }

  const legendOf = (format: string, labels: Series['metric']) =>
    format.replaceAll(/{{(\w+)}}/g, (missing, label: string) => labels[label] ?? missing)

  /** Waits until the panels show these values at one instant, which later scrapes can no longer change. */
  const timeWhen = (expected: Record<string, Record<string, unknown>>) =>
    until(
      'the panels show the expected values',
      async () => {
        const latest = 'min(timestamp(up))'
        const [scraped] = (await api<{ result: Series[] }>('query', { query: latest })).result
        const time = Number(scraped!.value[1])
        for (const [panel, values] of Object.entries(expected))
          expect({ [panel]: await shown(panel, time) }).toMatchObject({ [panel]: values })
        return time
      },
      SETUP_TIMEOUT_MS / 3,
    )

  beforeAll(async () => {
    cluster = await TestCluster.start({ env: allStores, failover: true })
    secure = await TestCluster.reserve({ nodes: 1 })
    const certificates = secure.nodeFolder('n1')
    await secure.ok(['cert', 'ca', '--dir', certificates])
    await secure.ok(['cert', 'node', 'n1', '--host', 'localhost', '--days', '30', '--dir', certificates])
    secure.startNode('n1', { settings: { tls: { ca: 'ca.crt', cert: 'n1.crt', key: 'n1.key' } } })

    const config = {
      global: { scrape_interval: '2s' },
      scrape_configs: [
        { job_name: MAIN, static_configs: [{ targets: cluster.names.map((name) => cluster.adminAddress(name)) }] },
        {
          job_name: SECURE,
          scheme: 'https',
          tls_config: { ca_file: join(certificates, 'ca.crt') },
          static_configs: [{ targets: [secure.adminAddress('n1')] }],
        },
      ],
    }
    const file = (name: string) => join(cluster.folder, name)
    writeFileSync(file('prometheus.yml'), JSON.stringify(config))
    address = `127.0.0.1:${(await freePorts(1))[0]}`
    at.start = now()
    prometheus = new BackgroundProcess(
      [
        'prometheus',
        `--config.file=${file('prometheus.yml')}`,
        `--storage.tsdb.path=${file('tsdb')}`,
        `--web.listen-address=${address}`,
      ],
      { logFile: file('prometheus.log'), env: { PATH: process.env.PATH } },
    )
    await timeWhen({ 'Nodes up': { value: 3 } })
    await until('the TLS node is scraped', async () => (await shown('Nodes up', now(), { job: SECURE })).value === 1)

    for (let i = 0; i < 20; i++) await cluster.kv.put(`key-${i}`, 'value')
    await cluster.kv.get('key-0')
    await expect(unaryPut(cluster.endpoints[0]!, '', 'empty key')).rejects.toThrow()
    await cluster.ok(['backup', 'create', file('backup')])
    const broker = new ClusterEmitter({ endpoints: cluster.endpoints })
    await new Promise((resolve) => broker.on('joined', () => {}, resolve))
    await broker.sendHeartbeat({ id: 'b1' })
    broker.close()
    const positive = { asymmetricMatch: (value: number) => value > 0 }
    at.healthy = await timeWhen({
      'Nodes up': { value: 3 },
      'Fault tolerance': { value: 1 },
      Ranges: { value: 4 },
      Operations: { 'kv.store read': positive, 'kv.store write': positive },
      Errors: { BadRequest: positive },
      'Last backup': { value: positive },
      'Clients by broker': { 'mqtt b1': 0 },
    })

    await cluster.stop('n3', 'SIGKILL')
    at.degraded = await timeWhen({
      'Nodes up': { value: 2 },
      'Health problems': { NodeDown: 1 },
      'Under-replicated ranges': { value: 4 },
    })
  }, SETUP_TIMEOUT_MS)

  afterAll(async () => {
    await prometheus?.[Symbol.asyncDispose]()
    await Promise.all([cluster?.close(), secure?.close()])
  })

  test.each(queries)('$title: query $# has data, distinct legends, and follows its variables', async (query) => {
    const { expr, legendFormat = 'value' } = query
    const job = expr.includes('certificate') ? SECURE : MAIN
    const series = await graph(expr, { job })
    expect(series.flatMap(({ values }) => values).some(([, value]) => Number.isFinite(Number(value)))).toBe(true)
    const legends = series.map(({ metric }) => legendOf(legendFormat, metric))
    expect(legends).toEqual([...new Set(legends.filter((legend) => !legend.includes('{{')))])

    for (const name of ['job', ...['store', 'instance'].filter((one) => expr.includes(`$${one}`))]) {
      expect(await graph(expr, { job, [name]: 'other' })).toEqual([])
    }
  })

  test('the variables offer the clusters, and the services and nodes of the chosen one', async () => {
    const options: Record<string, string[]> = {}
    for (const { name, query } of dashboard.templating.list.filter(({ type }) => type === 'query')) {
      const [, selector, label] = /^label_values\((.+), (\w+)\)$/.exec(query)!
      options[name] = await api(`label/${label}/values`, { 'match[]': interpolate(selector!, {}) })
    }
    expect(options).toEqual({
      job: [MAIN, SECURE],
      store: allStores.BASE_KV_STORES.split(',').sort(),
      instance: cluster.names.map((name) => cluster.adminAddress(name)),
    })
  })

  test('a range or node counts once, although every node and service reports it', async () => {
    expect(await shown('Nodes down', at.healthy)).toEqual({ value: 0 })
    expect(await shown('Nodes down', at.degraded)).toEqual({ value: 1 })
    expect(await shown('Fault tolerance', at.degraded)).toEqual({ value: 0 })
    expect(await shown('Under-replicated ranges', at.degraded, { store: 'kv.store' })).toEqual({ value: 1 })
    expect(Object.values(await shown('Replicas', at.healthy))).toEqual([4, 4, 4])
    expect(Object.values(await shown('Versions', at.healthy))).toEqual([3])
  })

  test('the backup panel shows the age of the backup, and nothing for a cluster without one', async () => {
    expect((await shown('Last backup', at.degraded)).value).toBeLessThan(at.degraded - at.start)
    expect(await shown('Last backup', at.degraded, { job: SECURE })).toEqual({})
  })

  test('the certificate panel shows the certificate that expires first, and nothing without TLS', async () => {
    const { value } = await shown('Certificates expire in', at.degraded, { job: SECURE })
    expect(Math.round(value! / 86_400)).toBe(30)
    expect(await shown('Certificates expire in', at.degraded)).toEqual({})
  })
})
