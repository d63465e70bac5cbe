/** Which test files each tier runs, and in which phases. docs/internals/testing.md describes the tiers. */

const filesIn = (folder: string, names: readonly string[], suffix = ''): string[] =>
  names.map((name) => `${folder}/${name}${suffix}.test.ts`)

/** The CPU time that a unit test file may take in `npm test`. */
export const FILE_CPU_MS_MAX = 5_000

/** It takes more, but guards too much to wait for CI. */
export const EXEMPT_FILE = 'packages/testing/sim/test/nodes.test.ts'

/** Unit test files that take more, and so run in CI instead. */
export const slowUnitFiles: readonly string[] = [
  ...filesIn('packages/adapters/aedes-persistence/test', ['conformance', 'flow-control', 'interruptions']),
  ...filesIn('packages/admin/history/test', ['planned-changes']),
  ...filesIn('packages/app/cli/test', [
    'balancer-control',
    'balancer-wording',
    'can-stop',
    'cluster-recover',
    'cluster-size',
    'completion',
    'degraded',
    'fault-matrix',
    'feature-levels',
    'long-commands',
    'machines',
    'outages',
    'planned-changes',
    'pre-split',
    'range-commands',
    'readable-output',
    'stale-survivors',
  ]),
  ...filesIn('packages/app/daemon/test', [
    'balancing',
    'displayed-load',
    'distance',
    'diverged-range',
    'idempotency-keys',
    'inherited-load',
    'join-obstacles',
    'large-copies',
    'leader-removal',
    'links',
    'idempotency-window',
    'load-splits',
    'lost-leader',
    'requests-in-flight',
    'slow-disks',
    'slow-reads',
    'stuck-leader',
    'two-clusters',
    'write-pacing',
    'wrong-clock',
  ]),
  ...filesIn('packages/app/mqtt-broker/test', [
    'backlog',
    'engine-suites',
    'interruptions',
    'job-queues',
    'large-messages',
    'long-backlog',
    'overlap',
    'queue-path',
    'refusals',
    'will-delay',
    'windows',
  ]),
  ...filesIn('packages/balance/balancers/test', ['copysets', 'headroom']),
  ...filesIn('packages/testing/sim/test', ['balance-reasons']),
  ...filesIn('packages/base-kv/client/test', ['failures', 'waiting']),
  ...filesIn('packages/base-kv/storage/test', ['power-cut']),
  ...filesIn('packages/base-kv/store/test', ['delegated-snapshots', 'log-retention']),
  ...filesIn('packages/mqtt/dist-worker/test', ['routes', 'spread']),
  ...filesIn('packages/services/kv-store/test', [
    'coordination',
    'expiry-sweeper',
    'resumed-scans',
    'snapshots',
    'span-transactions',
    'transact-fairness',
    'txn-rounds',
  ]),
  ...filesIn('packages/testing/sim/test', ['data', 'main', 'relief', 'what-if', 'workloads']),
  ...filesIn('test/arch', ['usual-tools']),
]

/** The end-to-end files of `npm test`: the main path of each interface. The others run in CI. */
export const quickEndToEndFiles: readonly string[] = filesIn('test/e2e', [
  'access',
  'admin-api',
  'bad-input',
  'data-api',
  'disk-failure',
  'failover',
  'first-session',
  'formats',
  'mqtt-broker',
  'specification',
  'tls',
  'wire',
])

/** The long files of CI. The others run before a release, and when their subject changes. */
export const longFilesInCi: readonly string[] = [
  // Compatibility.
  ...filesIn('test/e2e', ['formats', 'rolling-upgrade'], '.long'),
  ...filesIn('test/e2e', ['mixed-brokers', 'mqtt-released-broker', 'helm-chart'], '.long'),
  // Faults.
  ...filesIn('test/e2e', ['kill-points', 'chaos'], '.long'),
  ...filesIn('packages/testing/sim/test', ['nodes', 'planned'], '.long'),
  // Ordinary use.
  ...filesIn('packages/app/mqtt-broker/test', ['bursts'], '.long'),
  ...filesIn('test/scenarios', ['scenarios'], '.long'),
  ...filesIn('test/e2e', ['patched-leveldb'], '.long'),
  // Third-party clients.
  ...filesIn('test/e2e', ['applications', 'grpc-clients', 'http-nginx', 'mqtt-clients', 'mqtt-persistence'], '.long'),
  ...filesIn('test/e2e', ['python-example'], '.long'),
]

const isEndToEnd = (file: string): boolean => file.startsWith('test/e2e/')
const isLong = (file: string): boolean => file.endsWith('.long.test.ts')

const isQuick = (file: string): boolean =>
  !isLong(file) && (isEndToEnd(file) ? quickEndToEndFiles.includes(file) : !slowUnitFiles.includes(file))

export interface TestPhase {
  readonly name: string
  readonly about: string
  /** Of jest.config.mjs. Their files share one queue. */
  readonly projects: readonly string[]
  /** Whether a file of those projects runs. It is given relative to the root. */
  includes(file: string): boolean
}

const SERIAL = 'test real nodes under load and faults, one file at a time'

const quick: TestPhase = {
  name: 'quick',
  about: 'test single packages, simulated clusters and the main paths of real nodes, several files at a time',
  projects: ['unit', 'e2e'],
  includes: isQuick,
}

const after = (includes: TestPhase['includes']): TestPhase[] => [
  { name: 'slow', about: 'run the slower tests, several files at a time', projects: ['unit', 'e2e', 'long'], includes },
  { name: 'serial', about: SERIAL, projects: ['e2e-serial', 'long-serial'], includes },
]

const allOf = (name: string, about: string, ...projects: string[]): TestPhase => ({
  name,
  about,
  projects,
  includes: () => true,
})

const unit = allOf('unit', 'test single packages and simulated clusters, one file per core', 'unit')
const rest = after((file) => !isQuick(file))
const concurrent = (...projects: string[]): TestPhase =>
  allOf('files', 'run the chosen files, several at a time', ...projects)

/** `ci` is what .ci/run adds to `default`. `long` is what `release` adds to it. */
export const tiers: Readonly<Record<string, readonly TestPhase[]>> = {
  unit: [unit],
  default: [quick],
  ci: after((file) => (isLong(file) ? longFilesInCi.includes(file) : !isQuick(file))),
  long: rest,
  release: [quick, ...rest],
}

/** With path patterns, a command chooses among all files of its kind, however slow they are. */
export const tiersWithPatterns: typeof tiers = {
  unit: [unit],
  default: [concurrent('unit', 'e2e'), allOf('serial', SERIAL, 'e2e-serial')],
  long: [concurrent('long'), allOf('serial', SERIAL, 'long-serial')],
  release: [concurrent('unit', 'e2e', 'long'), allOf('serial', SERIAL, 'e2e-serial', 'long-serial')],
}
