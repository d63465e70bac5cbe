/** The workloads and their targets. */

export type CallKind = 'put' | 'get' | 'batch' | 'mix' | 'scan'

export interface BatchShape {
  readonly puts: number
  /** The cluster's range count. If it is given, every put of a batch goes to a different range. */
  readonly ranges?: number
}

/** One workload at one concurrency. */
export interface Point {
  readonly name: string
  /** `client` goes through each system's Node library; the others are plain gRPC calls. */
  readonly suite: CallKind | 'client'
  readonly inFlight: number
  readonly opsPerCall: number
  /** Of a batch; `BATCH_PUTS` random keys by default. */
  readonly shape?: BatchShape
  /** Makes the `client` workload get keys instead of putting them. */
  readonly reads?: boolean
  /** The target ratio of base-kv's throughput to etcd's. */
  readonly target: number | null
}

export const BATCH_PUTS = 64
export const SCAN_PAIRS = 100
/** Load on a new process before anything is measured, so that V8 has compiled its hot code. */
export const WARM_UP_SECONDS = 30

const TITLES: Readonly<Record<Point['suite'], string>> = {
  put: 'Put',
  get: 'Linearizable get',
  batch: `${BATCH_PUTS} puts per request`,
  mix: 'Zipfian gets and puts',
  scan: `Scan of ${SCAN_PAIRS} keys`,
  client: 'Put by Node client library',
}

export const point = (suite: Point['suite'], inFlight: number, target: number | null = null): Point => ({
  name: `${TITLES[suite]}, ${inFlight} in flight`,
  suite,
  inFlight,
  opsPerCall: suite === 'batch' ? BATCH_PUTS : 1,
  target,
})

export const points: readonly Point[] = [
  point('batch', 8, 1),
  point('put', 64, 1),
  point('put', 256, 1),
  point('put', 1, 1),
  point('get', 64, 0.9),
  point('get', 256, 0.9),
  point('mix', 64),
  point('scan', 8, 0.9),
  point('client', 256, 4),
  { ...point('client', 256), name: 'Get by Node client library, 256 in flight', reads: true },
]

/** The workloads of the suite `defaults`. The library's gets come last, because the ranges that they split off outlast them. */
export const defaultsPoints: readonly Point[] = [
  point('put', 64),
  point('put', 1),
  point('batch', 8),
  point('get', 64),
  point('scan', 8),
  ...points.filter(({ suite }) => suite === 'client'),
]
/** How long the balancers see each of them before it is measured. */
export const BALANCING_SECONDS = 120

/** The parts of the suite `bulk`. The first three are fills, and the others continue on the data of the first. */
export const bulkParts = ['20k', '200k', '1m', 'restart', 'rebuild', 'overwrite', 'small'] as const
export type BulkPart = (typeof bulkParts)[number]
export const BULK_MEGABYTES = 4_096

/** The devices of the suite `fleet`. */
export const FLEET_DEVICES = 2_000
/** Those of them whose queues get messages. Each takes 1 MiB on every node. */
export const FLEET_QUEUES = 200

/** The range count of the sharded cluster where there is only one. */
export const SHARDED_RANGES = 32
/** The data set of the suites `sharding` and `scale`. */
export const SHARDING_KEYS = 50_000

const batchRequests = (name: string, inFlight: number, shape: BatchShape): Point => ({
  ...point('batch', inFlight),
  name: `${name}, ${inFlight} in flight`,
  opsPerCall: 1,
  shape,
})

export const transactionPoint = (span: number, ranges: number): Point =>
  batchRequests(`Transaction over ${span} of ${ranges} ranges`, 1, { puts: span, ranges })

/** The throughput workloads of the suite `sharding`, by their names on the command line. */
export const shardingPoints = {
  put: point('put', 64),
  get: point('get', 64),
  client: point('client', 256),
  batch: batchRequests('Batch of 16 random keys', 8, { puts: 16 }),
  'serial-put': point('put', 1),
  mix: point('mix', 64),
  scan: point('scan', 8),
} as const

/** What `--workload` takes. */
export type WorkloadName = keyof typeof shardingPoints | 'txn'
export const workloadNames = [...Object.keys(shardingPoints), 'txn'] as readonly WorkloadName[]
export const defaultWorkloads: readonly WorkloadName[] = ['put', 'get', 'client', 'batch', 'txn']

export const idleTarget = { cpuShare: 0.02, rssBytes: 160e6 } as const
export const snapshotTarget = { pullBytesPerSecond: 40e6, slowdown: 0.2, catchUpSeconds: 30 } as const
export const rangesTarget = {
  largeKeys: 1_000_000,
  smallKeys: 1_000,
  callRatio: 2,
  refusedMs: 100,
  idle: { cpuShare: 0.05, rssBytes: 300e6, startMs: 10_000, ranges: 1_000 },
  spread: { ranges: 30, inFlight: [256, 2_048] },
} as const
export const gossipTarget = {
  nodes: 16,
  cpuShare: 0.01,
  bytesPerSecond: 20e3,
  newsMs: 1_000,
  deathMs: 5_000,
  leaveMs: 1_000,
  simulated: [3, 16, 100, 300, 1_000],
} as const
export const adminTarget = { requestsPerSecond: 1_000, p99Factor: 2 } as const
/** `goodput` is a share of the cluster's peak throughput. */
export const overloadTarget = { goodput: 0.7, refusedMs: 1_000, rssBytes: 768e6 } as const
/** `dataFactor` is the size of the data as a multiple of a node's memory limit. */
export const diskTarget = { dataFactor: 4, ratioToEtcd: 1 } as const
export const loadTarget = { rssBytes: 768e6 } as const

/** What `--suite` takes. */
export const suiteNames = [
  'put',
  'get',
  'batch',
  'mix',
  'scan',
  'client',
  'defaults',
  'growth',
  'bulk',
  'disk',
  'failover',
  'distance',
  'data',
  'transactions',
  'sharding',
  'entry',
  'scale',
  'elastic',
  'rest',
  'memory',
  'ranges',
  'snapshot',
  'gossip',
  'balance',
  'admin',
  'overload',
  'mqtt',
  'fleet',
  'expiry',
  'backup',
  'soak',
  'services',
] as const
export type SuiteName = (typeof suiteNames)[number]
export const defaultSuites: readonly SuiteName[] = ['rest', 'put', 'get', 'mix', 'scan', 'batch', 'client']
/** The time until the cluster converges. */
export const balanceTarget = { beginSeconds: 5, leadersSeconds: 20, shareSeconds: 30, lookSeconds: 0.05 } as const
export const servicesTarget = {
  matchMs: 1,
  fanOutMs: 5,
  retainedMs: 3,
  insertPerSecond: 30_000,
  fetchPerSecond: 100_000,
  /** The factor by which memory may grow with ten times the data. */
  growth: 1.25,
} as const
