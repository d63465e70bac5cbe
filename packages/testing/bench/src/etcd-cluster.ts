/** etcd processes, three by default, with default settings except for the disk quota and a memory limit, queried through their JSON gateway. */
import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import type { Child, Children } from './children.ts'
import { freePorts } from '@base-kv/test-kit'
import { type Leader, LOOPBACK, type System } from './system.ts'
import { until } from './until.ts'

const START_WITHIN_MS = 20_000
/** Every put of a run stays in etcd's history; its default quota of 2 GB would end a longer run. */
const QUOTA_BYTES = 16 * 1024 ** 3
/** etcd keeps the entries since its last snapshot in memory. The default of 100,000 does not fit under a small limit. */
const LIMITED_SNAPSHOT_ENTRIES = 5_000
/** Go's collector does not see a cgroup's limit. The rest of the limit is left to the page cache. */
const LIMITED_HEAP_SHARE = 0.7

interface Status {
  readonly header: { readonly member_id: string }
  readonly leader?: string
  readonly raftTerm: string
}

export const ETCD_SOURCES = "etcd 3.5 is in Debian 13's etcd-server, and at https://github.com/etcd-io/etcd/releases"

export function warningForVersion(version: string): string | undefined {
  if (version.localeCompare('3.5', 'en', { numeric: true }) >= 0) return undefined
  return `warning: etcd ${version} reads far more slowly than 3.5, so the ratios favour base-kv; ${ETCD_SOURCES}`
}

/**
 * @param memoryLimitBytes the limit that each node runs under, to which its settings are fitted
 * @param flags additional options of each node
 */
export async function startEtcd(
  children: Children,
  count = 3,
  hosts = LOOPBACK,
  memoryLimitBytes?: number,
  flags: readonly string[] = [],
): Promise<System> {
  const version =
    /etcd Version: (\S+)/.exec(execFileSync('etcd', ['--version'], { encoding: 'utf8' }))?.[1] ?? 'unknown'
  const warning = warningForVersion(version)
  if (warning) process.stderr.write(`${warning}\n`)
  const ports = await freePorts(2 * count)
  const members = Array.from({ length: count }, (_, at) => ({
    name: `etcd${at + 1}`,
    url: `http://127.0.0.1:${ports[2 * at]}`,
    listenUrl: `http://${hosts.bind}:${ports[2 * at + 1]}`,
    peerUrl: `http://${hosts.advertise}:${ports[2 * at + 1]}`,
  }))
  const initial = members.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(',')
  const environment = memoryLimitBytes ? { GOMEMLIMIT: String(Math.round(memoryLimitBytes * LIMITED_HEAP_SHARE)) } : {}
  const startNodes = (): Child[] =>
    members.map(({ name, url, listenUrl, peerUrl }) =>
      children.start(
        name,
        'etcd',
        [
          `--name=${name}`,
          `--data-dir=${join(children.folder, name)}`,
          `--listen-client-urls=${url}`,
          `--advertise-client-urls=${url}`,
          `--listen-peer-urls=${listenUrl}`,
          `--initial-advertise-peer-urls=${peerUrl}`,
          `--initial-cluster=${initial}`,
          '--initial-cluster-state=new',
          `--quota-backend-bytes=${QUOTA_BYTES}`,
          '--logger=zap',
          '--log-level=error',
          ...(memoryLimitBytes ? [`--snapshot-count=${LIMITED_SNAPSHOT_ENTRIES}`] : []),
          ...flags,
        ],
        undefined,
        environment,
      ),
    )
  const system = new EtcdCluster(
    version,
    startNodes,
    members.map(({ url }) => url),
  )
  await until('a leader of etcd', START_WITHIN_MS, async () => {
    for (const node of system.nodes) node.check()
    await system.leader()
    await system.put(Buffer.from('ready'), Buffer.from('yes'))
    return true
  })
  return system
}

class EtcdCluster implements System {
  readonly side = 'etcd'
  readonly version: string
  readonly nodes: readonly Child[]
  readonly endpoints: readonly string[]
  readonly startAgain: () => System
  readonly #urls: readonly string[]

  constructor(version: string, startNodes: () => Child[], urls: readonly string[]) {
    this.version = version
    this.nodes = startNodes()
    this.endpoints = urls.map((url) => new URL(url).host)
    this.startAgain = () => new EtcdCluster(version, startNodes, urls)
    this.#urls = urls
  }

  async leader(): Promise<Leader> {
    for (const [at, url] of this.#urls.entries()) {
      const node = this.nodes[at] as Child
      node.check()
      const { header, leader } = (await post(`${url}/v3/maintenance/status`, {})) as Status
      if (leader !== undefined && leader !== '0' && leader === header.member_id) return { node, url }
    }
    throw new KvError('TryLater', 'etcd has no leader')
  }

  async elections(): Promise<number> {
    const statuses = await Promise.all(this.#urls.map((url) => post(`${url}/v3/maintenance/status`, {})))
    return Math.max(...(statuses as Status[]).map(({ raftTerm }) => Number(raftTerm)))
  }

  async syncEvidence(): Promise<string> {
    const syncs = await Promise.all(
      this.#urls.map((url) => this.#metric(url, 'etcd_disk_wal_fsync_duration_seconds_count')),
    )
    return `started without --unsafe-no-fsync; its nodes counted ${syncs.join(', ')} syncs of their write-ahead logs in this run`
  }

  put(key: Buffer, value: Buffer): Promise<void> {
    return putToEtcd(this.#urls[0] ?? '', key, value)
  }

  async get(key: Buffer): Promise<Buffer | undefined> {
    const reply = (await post(`${this.#urls[0]}/v3/kv/range`, { key: key.toString('base64') })) as {
      kvs?: { value: string }[]
    }
    const value = reply.kvs?.[0]?.value
    return value === undefined ? undefined : Buffer.from(value, 'base64')
  }

  async close(): Promise<void> {}

  async #metric(url: string, prefix: string): Promise<number> {
    const text = await (await fetch(`${url}/metrics`)).text()
    const line = text.split('\n').find((each) => each.startsWith(prefix))
    if (line === undefined) throw new KvError('InternalError', `etcd counts no ${prefix}`)
    return Number(line.slice(line.lastIndexOf(' ') + 1))
  }
}

async function putToEtcd(url: string, key: Buffer, value: Buffer): Promise<void> {
  await post(`${url}/v3/kv/put`, { key: key.toString('base64'), value: value.toString('base64') })
}

async function post(url: string, body: object): Promise<unknown> {
  const reply = await fetch(url, { method: 'POST', body: JSON.stringify(body), signal: AbortSignal.timeout(5_000) })
  const text = await reply.text()
  if (!reply.ok) throw new KvError('TryLater', `etcd answered ${reply.status}: ${text.slice(0, 200)}`)
  return JSON.parse(text)
}
