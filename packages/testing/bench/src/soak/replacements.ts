/** Replaces one node of a soak after another, as an operator would, so that all of its data is copied each time. */
import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Child, Children } from '../children.ts'
import type { OurSystem } from '../our-cluster.ts'
import type { BenchDeps } from '../run-bench.ts'
import { CLONE } from '../suite-run.ts'
import type { Replacement } from './verdict.ts'

/** The command refuses to start while another node is down, as the victim of a kill is. */
const ATTEMPTS_MAX = 10
const RETRY_MS = 5_000
/** When a node joins and when its predecessor starts to leave, as shares of the period. */
const JOINS_AT = 0.1
const LEAVES_AT = 0.25

export interface ReplacementPlan {
  readonly system: OurSystem
  readonly children: Children
  /** The running processes, which this updates. */
  readonly processes: Child[]
  readonly count: number
  readonly periodMs: number
}

/** Starts with the last of the system's nodes, and then replaces each replacement. */
export async function* replaceNodes(
  { system, children, processes, count, periodMs }: ReplacementPlan,
  { say, signal }: BenchDeps,
): AsyncGenerator<Replacement> {
  const endpoint = system.endpoints[0] as string
  const startMs = performance.now()
  const elapsed = (): number => Math.floor((performance.now() - startMs) / 1_000)
  const untilPeriods = (periods: number): Promise<void> =>
    sleep(Math.max(0, startMs + periods * periodMs - performance.now()), undefined, { signal })
  async function decommission(name: string): Promise<void> {
    const args = [join(CLONE, 'bin/base-kv.mjs'), 'node', 'decommission', name, '--endpoints', endpoint]
    for (let attempt = 1; ; attempt++) {
      try {
        await children.run(`the decommission of ${name}`, process.execPath, args)
        return
      } catch (thrown) {
        if (attempt === ATTEMPTS_MAX) throw thrown
        say(`${elapsed()} s: ${(thrown as Error).message}`)
        await sleep(RETRY_MS, undefined, { signal })
      }
    }
  }
  let leaving = system.nodes.at(-1) as Child
  for (let period = 0; period < count; period++) {
    await untilPeriods(period + JOINS_AT)
    const joining = system.startSpare(1)[0] as Child
    processes.push(joining)
    say(`${elapsed()} s: ${joining.name} joins`)
    await untilPeriods(period + LEAVES_AT)
    const { name } = leaving
    const second = elapsed()
    await decommission(name)
    const tookSeconds = elapsed() - second
    say(`${elapsed()} s: ${name} has left, after ${tookSeconds} s`)
    processes.splice(processes.indexOf(leaving), 1)
    process.kill(leaving.pid, 'SIGTERM')
    await leaving.exited()
    await rm(join(children.folder, name), { recursive: true })
    leaving = joining
    yield { second, name, tookSeconds }
  }
}
