/** The command line. */
import { resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { KvError, overriddenOptions } from '@base-kv/base'
import { SOAK_SECONDS } from './soak/verdict.ts'
import {
  BALANCING_SECONDS,
  BULK_MEGABYTES,
  type BulkPart,
  bulkParts,
  defaultSuites,
  defaultWorkloads,
  diskTarget,
  FLEET_DEVICES,
  FLEET_QUEUES,
  type SuiteName,
  suiteNames,
  WARM_UP_SECONDS,
  type WorkloadName,
  workloadNames,
} from './suites.ts'

export type Side = 'ours' | 'etcd'

export interface BenchOptions {
  readonly sides: readonly Side[]
  readonly suites: readonly SuiteName[]
  /** Seconds of one measurement. */
  readonly seconds: number
  /** Measurements per system and workload. The medians are reported. */
  readonly rounds: number
  /** Seconds of load on each new cluster before its throughput is measured. */
  readonly warmUpSeconds: number
  readonly output: string
  /** A cluster is measured for each. Ascending. The comparison with etcd always includes one range. */
  readonly rangeCounts: readonly number[]
  /** Of the suite `sharding`. */
  readonly workloads: readonly WorkloadName[]
  /** Of the suites that take `--baseline`: the absolute path of another checkout to compare with. */
  readonly baseline?: string
  /** Of the suites `scale` and `elastic`: the CPU time that each node may use. */
  readonly capCores: number
  /** The cap covers all threads of a node, instead of only the JavaScript thread. */
  readonly capsProcess?: true
  /** Of the suites `defaults`, `bulk`, `elastic`, `disk`, `expiry` and `soak`: the size of the data. */
  readonly megabytes?: number
  /** Of the suite `elastic`: how many nodes the cluster grows to; default 6. */
  readonly grownNodes?: number
  /** Of the suite `growth`: turns splits off. */
  readonly oneRange?: true
  /** Of the suite `growth`: measures the fill curve up to this size instead. */
  readonly fillGigabytes?: number
  /** Of the suite `bulk`: the parts to measure. */
  readonly bulkParts?: readonly BulkPart[]
  /** Of the suite `disk`: the nodes of each system, and the memory limit of each node. The soak reads only the limit. */
  readonly disk?: { readonly nodes: number; readonly limitMib: number }
  /** Idle ranges of the suite `ranges`. */
  readonly ranges: number
  /** Routes, retained messages and queues of the suite `services`. */
  readonly entries: number
  /** Of the suite `ranges`: the parts to measure. The others keep their results in the file. */
  readonly parts: readonly RangesPart[]
  /** Of the suite `mqtt`: the cases to measure; default all. The others keep their results in the file. */
  readonly mqttCases?: readonly MqttCase[]
  /** Of the suite `mqtt`: the sessions that reconnect; default 5,000. Of the suite `fleet`: the devices. */
  readonly sessions?: number
  /** Of the suite `fleet`: the devices whose queues get messages. */
  readonly queues?: number
}

const SHARDING_RANGE_COUNTS = '1,4,32,256'
/** A cluster has three to six ranges up to about 50 GB. */
const COMPARED_RANGES = 4
const COMPARED_RANGE_COUNTS = `1,${COMPARED_RANGES}`
const RANGE_COUNT_MAX = 1_024
const DEFAULT_SECONDS: Partial<Record<SuiteName, string>> = {
  // The period of a node's size scans, so that every round includes one.
  entry: '5',
  disk: '10',
  soak: String(SOAK_SECONDS),
}
const SOAK_SECONDS_ALLOWED = { min: 60, max: 604_800 } as const
/** The kernel rejects a quota below 1 ms per period. */
const CPU_CAP_PERCENT = { default: '20', min: 5, max: 100 } as const
/** The minimum is the smallest limit that a node supports. */
export const MEMORY_LIMIT_MIB = { default: 512, min: 256, max: 65_536 } as const

export const rangesParts = ['reshape', 'idle', 'spread', 'restart'] as const
export type RangesPart = (typeof rangesParts)[number]

export const mqttCases = ['traffic', 'idle', 'fan-out', 'reconnect'] as const
type MqttCase = (typeof mqttCases)[number]

export const help = `npm run bench -- [options]

Runs the same workloads on base-kv with one range, base-kv with ${COMPARED_RANGES} ranges and etcd, alternately. Each has three nodes
on this machine, with fsync on. Prints the results and writes them to bench/latest.json.

  --suite NAME     ${suiteNames.join(', ')}; may be given several times
                   (default: ${defaultSuites.join(', ')})
  --only ours      without etcd; --only etcd: without base-kv
  --seconds N      one measurement (default 4, in --suite entry ${DEFAULT_SECONDS.entry}, in --suite disk ${DEFAULT_SECONDS.disk}; 1 to 3600),
                   or all of --suite soak (default ${SOAK_SECONDS}; ${SOAK_SECONDS_ALLOWED.min} to ${SOAK_SECONDS_ALLOWED.max})
  --rounds N       measurements of each side at each point, medians count (default 3; 1 to 100)
  --warm-up N      seconds of load on each cluster before its throughput is measured (default ${WARM_UP_SECONDS}; 1 to 3600),
                   or of each workload in --suite defaults (default ${BALANCING_SECONDS})
  --output FILE    where the results go (default bench/latest.json; of a suite that does not run by default
                   bench/NAME.json)
  --two-ranges     the same as --range-counts 1,2, but writes bench/two-ranges.json
  --range-counts N,N,…
                   a base-kv cluster for each: beside etcd (default ${COMPARED_RANGE_COUNTS}; 1 is always included),
                   or in --suite sharding (default ${SHARDING_RANGE_COUNTS})
  --workload NAME  of --suite sharding: ${workloadNames.join(', ')}; several with commas
                   (default: ${defaultWorkloads.join(', ')})
  --baseline DIR   --suite sharding, entry, failover, bulk, disk and mqtt also measure this built checkout, alternately, and
                   print the ratios; --suite fleet prints a second table; --suite elastic and expiry measure it instead;
                   --fill fills it too, up to 8 GB
  --cpu-cap N      percent of a core for each node's JavaScript thread in --suite scale and --suite elastic (default ${CPU_CAP_PERCENT.default})
  --cap-process    these suites cap all threads of a node together (writes bench/SUITE-process.json)
  --one-range      --suite growth keeps the data in one range (writes bench/growth-one-range.json)
  --fill GB        --suite growth stores this much on one node at full speed, and in etcd until it has 8 GB on disk
                   (writes bench/growth-fill-1.json)
  --megabytes N    of data in --suite elastic (default 400; at least 13), in --suite expiry or the larger data set of
                   --suite defaults (default 4000; at least 100), in --suite bulk (default ${BULK_MEGABYTES}),
                   or under --memory-limit (default ${diskTarget.dataFactor} times the limit)
  --memory-limit N MiB for each node of --suite disk, including its page cache (default ${MEMORY_LIMIT_MIB.default}; at least ${MEMORY_LIMIT_MIB.min});
                   adds large data, a slow subscriber and replaced nodes to --suite soak (writes bench/soak-large.json)
  --nodes N        of --suite disk (default 1; 1 to 3; with more, it writes bench/disk-N.json),
                   or that --suite elastic grows to (default 6; others write bench/elastic-N.json)
  --ranges N       idle ranges of --suite ranges (default 1000)
  --entries N      routes, retained messages and queues of --suite services (default 1000000)
  --part NAME      of --suite ranges only this: ${rangesParts.join(', ')}; the others' results stay in the file;
                   of --suite bulk: ${bulkParts.join(', ')}; may be given several times
  --case NAME      of --suite mqtt only this: ${mqttCases.join(', ')}; may be given several times;
                   the others' results stay in the file
  --sessions N     that reconnect in --suite mqtt (default 5000); the fan-out has two fifths as many subscribers;
                   or the devices of --suite fleet (default ${FLEET_DEVICES})
  --queues N       of those devices get messages in their queues (default ${FLEET_QUEUES})
  -h, --help       this

Examples
  npm run bench
  npm run bench -- --suite put --rounds 5
  npm run bench -- --suite defaults                  (with the balancers on; takes an hour and 40 GB of disk space)
  npm run bench -- --only ours --suite put --suite client --seconds 2 --rounds 1
  npm run bench -- --suite failover --rounds 7       (the outage after a leader is killed, frozen or stopped)
  npm run bench -- --suite distance                  (latencies over delayed links; skipped without root)
  npm run bench -- --suite sharding
  npm run bench -- --suite sharding --range-counts 1,32 --workload put,get --baseline ../old --output /tmp/try.json
  npm run bench -- --suite entry --baseline ../old   (CPU time and allocations per log entry, by layer)
  npm run bench -- --suite scale                     (fixed layouts; skipped unless cgroups are writable)
  npm run bench -- --suite elastic                   (three nodes grow to six under load; the same)
  npm run bench -- --suite bulk                      (large values on three nodes; needs 40 GB of disk space)
  npm run bench -- --suite disk                      (more data than memory; the same)
  npm run bench -- --suite soak                      (two hours of light load and kills; fails on a leak, a stall or a loss)
  npm run bench -- --only ours --suite memory --seconds 300
  npm run bench -- --only ours --suite ranges
  npm run bench -- --only ours --suite balance
  npm run bench -- --only ours --suite overload --seconds 60
  npm run bench -- --only ours --suite services
  npm run bench -- --suite mqtt                      (against aedes on Redis; needs redis-server unless --only ours)
  npm run bench -- --suite expiry                    (the cost of TTLs and leases, and the delay of expiry with much data)
  npm run bench -- --suite fleet                     (memory and stalls while MQTT devices act together)
  npm run bench -- --only ours --suite backup        (500 MB of data for each of --seconds)
  npm run bench -- --only ours --suite gossip        (some six minutes, half of it simulations of up to 1,000 members)

Needs etcd 3.5 (etcd-server in Debian 13) unless --only ours. --suite admin needs h2load (nghttp2-client).
Exit codes: 0 measured (targets reached or missed) or skipped, 1 something failed, 2 wrong usage, 130 interrupted.`

/** Flags that only some suites read. Ignoring them elsewhere would measure something other than what was requested. */
const SUITE_FLAGS = [
  ['workload', 'sharding'],
  ['baseline', 'sharding', 'entry', 'elastic', 'growth', 'failover', 'mqtt', 'disk', 'fleet', 'expiry', 'bulk'],
  ['part', 'ranges', 'bulk'],
  ['case', 'mqtt'],
  ['sessions', 'mqtt', 'fleet'],
  ['queues', 'fleet'],
  ['fill', 'growth'],
  ['megabytes', 'defaults', 'elastic', 'disk', 'soak', 'expiry', 'bulk'],
  ['memory-limit', 'disk', 'soak'],
  ['nodes', 'elastic', 'disk'],
  ['cap-process', 'scale', 'elastic'],
  ['cpu-cap', 'scale', 'elastic'],
  ['one-range', 'growth'],
] as const

/**
 * @returns 'help' when that was asked for.
 * @throws KvError BadRequest
 */
export function parseOptions(args: readonly string[]): BenchOptions | 'help' {
  const { values, tokens } = parse(args)
  for (const warning of overriddenOptions(tokens, values)) console.error(warning)
  if (values.help) return 'help'
  const suites = suitesOf(values.suite ?? [])
  const alone = suites.find(runsAlone)
  if (alone && suites.length > 1) throw usage(`--suite ${alone} runs alone`)
  const twoRanges = values['two-ranges']
  if (alone && twoRanges) throw usage(`--two-ranges does not apply to --suite ${alone}`)
  if (values['range-counts'] !== undefined) {
    if (alone && alone !== 'sharding' && alone !== 'failover')
      throw usage(`--range-counts does not apply to --suite ${alone}`)
    if (twoRanges) throw usage('--two-ranges and --range-counts exclude each other')
  }
  const defaultCounts = alone === 'sharding' ? SHARDING_RANGE_COUNTS : twoRanges ? '1,2' : COMPARED_RANGE_COUNTS
  for (const [flag, ...readers] of SUITE_FLAGS) {
    if (values[flag] === undefined || readers.some((suite) => suite === alone)) continue
    throw usage(`--${flag} applies only to --suite ${readers.join(' or ')}`)
  }
  const oneRange = values['one-range']
  const fill = values.fill !== undefined && wholeNumber('--fill', values.fill, 10_000)
  if (fill && oneRange) throw usage('--fill and --one-range exclude each other')
  if (alone === 'growth' && !fill && values.baseline !== undefined)
    throw usage('in --suite growth, --baseline needs --fill')
  const growthFile = fill ? 'growth-fill-1' : oneRange && 'growth-one-range'
  const grownNodes = alone === 'elastic' && values.nodes !== undefined && wholeNumber('--nodes', values.nodes, 24, 4)
  const isLargeSoak = alone === 'soak' && values['memory-limit'] !== undefined
  if (alone === 'soak' && !isLargeSoak && values.megabytes !== undefined)
    throw usage('in --suite soak, --megabytes needs --memory-limit')
  const disk = (alone === 'disk' || isLargeSoak) && {
    nodes: wholeNumber('--nodes', values.nodes ?? '1', 3),
    limitMib: wholeNumber(
      '--memory-limit',
      values['memory-limit'] ?? String(MEMORY_LIMIT_MIB.default),
      MEMORY_LIMIT_MIB.max,
      MEMORY_LIMIT_MIB.min,
    ),
  }
  const duration = alone === 'soak' ? SOAK_SECONDS_ALLOWED : { min: 1, max: 3_600 }
  const capsProcess = values['cap-process']
  const name = growthFile || (isLargeSoak && 'soak-large') || (ownFile(suites) ?? (twoRanges ? 'two-ranges' : 'latest'))
  const file = [name, grownNodes !== 6 && grownNodes, disk && disk.nodes > 1 && disk.nodes, capsProcess && 'process']
    .filter(Boolean)
    .join('-')
  return {
    ...(oneRange && { oneRange }),
    ...(fill && { fillGigabytes: fill }),
    ...(alone === 'bulk' && { bulkParts: partsOf(bulkParts, values.part) }),
    ...(disk && { disk }),
    ...(values.queues !== undefined && { queues: wholeNumber('--queues', values.queues, 50_000) }),
    ...(values.megabytes !== undefined && {
      megabytes: wholeNumber(
        '--megabytes',
        values.megabytes,
        disk ? 10_000_000 : 10_000,
        alone === 'defaults' ? 100 : 13,
      ),
    }),
    ...(grownNodes && { grownNodes }),
    ...(capsProcess && { capsProcess }),
    ...(values.case && { mqttCases: mqttCasesOf(values.case) }),
    ...(values.sessions !== undefined && { sessions: wholeNumber('--sessions', values.sessions, 50_000) }),
    ...(values.baseline !== undefined && { baseline: resolve(values.baseline) }),
    rangeCounts: rangeCountsOf(values['range-counts'] ?? defaultCounts),
    capCores:
      wholeNumber('--cpu-cap', values['cpu-cap'] ?? CPU_CAP_PERCENT.default, CPU_CAP_PERCENT.max, CPU_CAP_PERCENT.min) /
      100,
    workloads: workloadsOf(values.workload ?? []),
    sides:
      alone && !['defaults', 'growth', 'bulk', 'disk', 'failover', 'distance', 'data', 'mqtt'].includes(alone)
        ? ['ours']
        : sidesOf(values.only),
    suites,
    seconds: wholeNumber(
      '--seconds',
      values.seconds ?? (alone && DEFAULT_SECONDS[alone]) ?? '4',
      duration.max,
      duration.min,
    ),
    rounds: wholeNumber('--rounds', values.rounds ?? '3', 100),
    warmUpSeconds: wholeNumber(
      '--warm-up',
      values['warm-up'] ?? String(alone === 'defaults' ? BALANCING_SECONDS : WARM_UP_SECONDS),
      3_600,
    ),
    output: values.output ?? `bench/${file}.json`,
    ranges: wholeNumber('--ranges', values.ranges ?? '1000', 20_000),
    entries: wholeNumber('--entries', values.entries ?? '1000000', 100_000_000),
    parts: partsOf(rangesParts, alone === 'ranges' ? values.part : undefined),
  }
}

/** Other suites than the default ones write their own file, so that a run of one does not replace the results of others. */
const ownFile = ([suite, ...others]: readonly SuiteName[]): SuiteName | undefined =>
  suite !== undefined && others.length === 0 && !defaultSuites.includes(suite) ? suite : undefined

/** It starts clusters of its own. */
const runsAlone = (suite: SuiteName): boolean =>
  [
    'defaults',
    'data',
    'distance',
    'transactions',
    'growth',
    'bulk',
    'disk',
    'sharding',
    'entry',
    'scale',
    'elastic',
    'ranges',
    'gossip',
    'balance',
    'overload',
    'backup',
    'services',
    'mqtt',
    'fleet',
    'expiry',
    'failover',
    'soak',
  ].includes(suite)

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      tokens: true,
      options: {
        suite: { type: 'string', multiple: true },
        only: { type: 'string' },
        seconds: { type: 'string' },
        rounds: { type: 'string' },
        'warm-up': { type: 'string' },
        output: { type: 'string' },
        'two-ranges': { type: 'boolean' },
        'range-counts': { type: 'string' },
        workload: { type: 'string', multiple: true },
        baseline: { type: 'string' },
        'cpu-cap': { type: 'string' },
        'cap-process': { type: 'boolean' },
        'one-range': { type: 'boolean' },
        fill: { type: 'string' },
        queues: { type: 'string' },
        megabytes: { type: 'string' },
        'memory-limit': { type: 'string' },
        nodes: { type: 'string' },
        ranges: { type: 'string' },
        entries: { type: 'string' },
        part: { type: 'string', multiple: true },
        case: { type: 'string', multiple: true },
        sessions: { type: 'string' },
        help: { type: 'boolean', short: 'h' },
      },
    })
  } catch (cause) {
    throw usage((cause as Error).message.split('\n')[0]?.replace(/\.$/, '') ?? 'wrong options', cause)
  }
}

function mqttCasesOf(names: readonly string[]): readonly MqttCase[] {
  const unknown = names.find((name) => !mqttCases.some((one) => one === name))
  if (unknown !== undefined) throw usage(`--case is "${unknown}"; allowed: ${mqttCases.join(', ')}`)
  return mqttCases.filter((one) => names.includes(one))
}

function sidesOf(only: string | undefined): readonly Side[] {
  if (only === undefined) return ['ours', 'etcd']
  if (only === 'ours' || only === 'etcd') return [only]
  throw usage(`--only is "${only}"; allowed: ours, etcd`)
}

function suitesOf(names: readonly string[]): readonly SuiteName[] {
  for (const name of names) {
    if (!isSuite(name)) throw usage(`--suite is "${name}"; allowed: ${suiteNames.join(', ')}`)
  }
  return names.length === 0 ? defaultSuites : [...new Set(names.filter(isSuite))]
}

function partsOf<Part extends string>(all: readonly Part[], names: readonly string[] = all): readonly Part[] {
  const unknown = names.find((name) => !all.some((part) => part === name))
  if (unknown !== undefined) throw usage(`--part is "${unknown}"; allowed: ${all.join(', ')}`)
  return all.filter((part) => names.includes(part))
}

function rangeCountsOf(list: string): readonly number[] {
  const counts = list.split(',').map((text) => wholeNumber('--range-counts', text, RANGE_COUNT_MAX))
  return [...new Set(counts)].sort((a, b) => a - b)
}

function workloadsOf(lists: readonly string[]): readonly WorkloadName[] {
  const names = lists.flatMap((list) => list.split(','))
  const isWorkload = (name: string): name is WorkloadName => (workloadNames as readonly string[]).includes(name)
  for (const name of names) {
    if (!isWorkload(name)) throw usage(`--workload is "${name}"; allowed: ${workloadNames.join(', ')}`)
  }
  return names.length === 0 ? defaultWorkloads : [...new Set(names.filter(isWorkload))]
}

function isSuite(name: string): name is SuiteName {
  return (suiteNames as readonly string[]).includes(name)
}

function wholeNumber(flag: string, text: string, max: number, min: number = 1): number {
  const value = Number(text)
  if (/^\d+$/.test(text) && value >= min && value <= max) return value
  throw usage(`${flag} is "${text}"; allowed: ${min} to ${max}`)
}

function usage(message: string, cause?: unknown): KvError {
  return new KvError('BadRequest', message, { hint: 'npm run bench -- --help', cause })
}
