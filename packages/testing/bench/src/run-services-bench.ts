/** The suite `services`: the MQTT services on three nodes, with many entries. */
import { assert } from '@base-kv/base'
import { type BrokerState, openBrokerState } from '@base-kv/state-client'
import { anyDebugPort, keptBytes } from './kept-memory.ts'
import type { Machine } from './machine.ts'
import type { BenchOptions } from './options.ts'
import { type OurSystem, startOurs } from './our-cluster.ts'
import { columns, count, mb, verdictText } from './report.ts'
import type { Verdict } from './results.ts'
import type { BenchDeps } from './run-bench.ts'
import { measureIdle } from './rest-suite.ts'
import { fewOf, type Shape, shapes } from './services-entries.ts'
import {
  addQueues,
  addRoutes,
  fetchMessages,
  insertMessages,
  type Latency,
  matchFanOut,
  matchRetained,
  matchTopics,
  type Part,
  retain,
  type Search,
} from './services-suite.ts'
import { beginRun, CLONE } from './suite-run.ts'
import { servicesTarget } from './suites.ts'
import { until } from './until.ts'

/** Of one core. */
const CALM_SHARE = 0.1
const CALM_WITHIN_MS = 60_000
/** A sweep starts 30 s after a service has a leader, and scans at most 20,000 keys per second. */
const PASS_WITHIN_MS = 600_000
const PASSED = ['dist.worker', 'retain.store']
const ONE: Part = { from: 0, to: 1 }

interface Row {
  readonly what: string
  readonly figure: string
  readonly verdict: Verdict
}

export interface ServicesResults {
  readonly startedAt: string
  readonly machine: Machine
  readonly entries: number
  readonly rows: readonly Row[]
}

/** @throws KvError */
export async function runServicesBench(
  { entries, seconds }: BenchOptions,
  { say, signal }: BenchDeps,
): Promise<ServicesResults> {
  await using run = beginRun(signal)
  const { children, startedAt, machine } = run
  const rows: Row[] = []
  const record = (what: string, figure: string, target: string, reached: boolean): void => {
    rows.push({ what, figure, verdict: { target, reached } })
    say(`${what}: ${figure}`)
  }
  const recordLatency = (what: string, { medianMs, p99Ms, found }: Latency, mostMs: number): void => {
    const figure = `${medianMs.toFixed(2)} ms (p99 ${p99Ms.toFixed(2)} ms), ${found} found`
    record(what, figure, `<= ${mostMs} ms`, medianMs <= mostMs)
  }
  const recordRate = (what: string, perSecond: number, least: number): void =>
    record(what, `${count(perSecond)}/s`, `>= ${count(least)}/s`, perSecond >= least)
  let state: BrokerState | undefined
  try {
    const system = await startOurs(children, CLONE, { brokersToo: true, environment: anyDebugPort })
    state = openBrokerState({ endpoints: system.endpoints, timeoutMs: 30_000 })
    await measureMemory(state, system, { entries, signal, say, record })
    say('waiting until all keys were gone through once: from then on searches know more')
    await until('a pass over all keys', PASS_WITHIN_MS, () => hasPassed(system))
    await measureSearches(state, { entries, seconds }, recordLatency)
    await calm(system, signal)
    recordRate('messages into queues', await insertMessages(state, seconds), servicesTarget.insertPerSecond)
    await calm(system, signal)
    recordRate('messages out of queues', await fetchMessages(state, seconds), servicesTarget.fetchPerSecond)
    return { startedAt, machine, entries, rows }
  } finally {
    state?.close()
  }
}

interface Telling {
  readonly entries: number
  readonly signal: AbortSignal
  say(line: string): void
  record(what: string, figure: string, target: string, reached: boolean): void
}

/** Measures with few entries and with many. */
async function measureMemory(
  state: BrokerState,
  system: OurSystem,
  { entries, signal, say, record }: Telling,
): Promise<void> {
  const fill = async (part: Part, times: number): Promise<number> => {
    for (let time = 0; time < times; time++) {
      await Promise.all([addRoutes(state, part, entries), retain(state, part, false), addQueues(state, part)])
    }
    say(
      `${count(part.to)} routes, retained messages and queues are there; waiting until the databases have sorted them in`,
    )
    await calm(system, signal)
    let most = 0
    for (const node of system.nodes) most = Math.max(most, await keptBytes(node))
    return most
  }
  // Each store has a leader once it has answered.
  await Promise.all([addRoutes(state, ONE, entries), retain(state, ONE, true), addQueues(state, ONE)])
  const few = entries / 10
  // Write repeatedly, so that the state kept for recent requests is as large as in the later measurement.
  const before = await fill({ from: 0, to: few }, 10)
  const after = await fill({ from: few, to: entries }, 1)
  await retain(state, { from: 0, to: fewOf(entries) }, true)
  const { growth } = servicesTarget
  const grown = `${mb(before)} with a tenth of all things, ${mb(after)} with all`
  const each = `${((after - before) / (3 * (entries - few))).toFixed(0)} bytes for each more`
  record('memory that the largest node needs', `${grown}: ${each}`, `<= ${growth} x`, after <= before * growth)
}

async function measureSearches(
  state: BrokerState,
  search: Search,
  record: (what: string, latency: Latency, mostMs: number) => void,
): Promise<void> {
  const { entries, seconds } = search
  const { matchMs, fanOutMs, retainedMs } = servicesTarget
  const routes = `among ${count(entries)} routes, ${count(fewOf(entries))} with wildcards`
  record(`a topic of 3 levels ${routes}`, await matchTopics(state, false, search), matchMs)
  record(`a topic of 7 levels ${routes}`, await matchTopics(state, true, search), matchMs)
  record('a topic that 1,000 want', await matchFanOut(state, 1_000, seconds), fanOutMs)
  const found: (readonly [Shape, Latency])[] = []
  for (const shape of shapes) found.push([shape, await matchRetained(state, shape, search)])
  found.sort(([, one], [, other]) => other.medianMs - one.medianMs)
  for (const [wildcards, text] of ['one wildcard', 'more wildcards'].entries()) {
    const kinds = found.filter(([shape]) => shape.text.replaceAll('=', '').length > 1 === wildcards > 0)
    const [slowest] = kinds
    assert(slowest !== undefined, 'there are such shapes')
    const what = `${count(entries)} retained messages, a filter with ${text}, the slowest of ${kinds.length} kinds (${slowest[0].text})`
    record(what, slowest[1], retainedMs)
  }
}

/** Whether the current leaders have completed a sweep. Another node's index is of no use to them. */
async function hasPassed({ client, nodes: children }: OurSystem): Promise<true | undefined> {
  for (const child of children) child.check()
  const { nodes } = await client.describe()
  const pages = await Promise.all(
    nodes.map(async ({ store }) => (await fetch(`http://${store?.adminAddress}/metrics`)).text()),
  )
  const isAboveZero = (page: string, metric: string, store: string): boolean =>
    new RegExp(`^base_kv_${metric}\\{store="${store}"\\} [1-9]`, 'm').test(page)
  const has = (store: string): boolean =>
    pages.some((page) => isAboveZero(page, 'ranges_led', store) && isAboveZero(page, 'sweeps_total', store))
  return PASSED.every(has) || undefined
}

/** Waits for compactions, which belong to the previous load and not to the next measurement. */
async function calm(system: OurSystem, signal: AbortSignal): Promise<void> {
  const endMs = performance.now() + CALM_WITHIN_MS
  while (performance.now() < endMs) {
    const nodes = await measureIdle([system], 1, signal)
    if (nodes.every(({ cpuShare }) => cpuShare < CALM_SHARE)) return
  }
}

export const servicesReport = ({ machine, rows }: ServicesResults): string =>
  [
    '',
    `${machine.cores} × ${machine.cpu}, Linux ${machine.kernel}`,
    '',
    ...columns([
      ['stores for brokers', '', 'target'],
      ...rows.map(({ what, figure, verdict }) => [what, figure, verdictText(verdict)]),
    ]),
    '',
  ].join('\n')
