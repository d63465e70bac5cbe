/**
 * Checks the promise of `can-stop` under random faults: whenever it approves, every range accepts writes without that node.
 * During a check the faults in force neither end nor are joined by new ones.
 */
import { toKvError } from '@base-kv/base/internal'
import type { KvClient } from '@base-kv/client/internal'
import { must } from '../checkers/violation.ts'
import type { Prng } from '../prng.ts'
import type { Machine } from '../stores/machine.ts'
import type { StoreNemesis } from '../stores/nemesis.ts'
import type { Stage } from '../stores/stage.ts'
import type { Guest } from './guest.ts'
import type { Wiring } from './wiring.ts'

/** Includes an election on slow disks. */
const WRITABLE_WITHIN_MS = 40_000
const ANSWERED_WITHIN_MS = 15_000

export interface StopCheckDeps {
  readonly stage: Stage
  readonly nemesis: StoreNemesis
  readonly wiring: Wiring
  readonly guest: Guest
  readonly client: KvClient
  readonly prng: Prng
}

/** @param keys one or more of each range */
export async function checkStop(keys: readonly string[], deps: StopCheckDeps): Promise<void> {
  const { stage, nemesis, prng } = deps
  const { machines, coverage, trace } = stage.world
  const [target, coordinator] = [prng.pick(machines), nemesis.any()]
  if (!coordinator || !target.up) return
  using _frozen = nemesis.freeze()
  const others = machines.filter((machine) => machine !== target)
  const processes = others.map(({ process }) => process)
  const isApproved = await canStop(target, coordinator, deps)
  trace.add('can-stop', target.number, String(isApproved))
  coverage.add(isApproved ? 'stopApproved' : 'stopRefused')
  if (!isApproved) return
  // A stop is approved if it changes nothing about a shortage of space.
  const mayLackSpace = others.some(({ isLow }) => isLow) && (await write(keys, deps)).includes('NoSpace')
  if (prng.chance(0.5)) target.stop()
  else target.crash('approved stop')
  const failures = (await write(keys, deps)).filter((code) => code !== 'NoSpace' || !mayLackSpace)
  // A crash or disk error that was armed earlier is a further fault.
  if (others.some(({ process }, at) => process !== processes[at])) return
  must('can-stop', failures.length === 0, () => `approved the stop of m${target.number}; then: ${failures.join()}`)
}

async function canStop(target: Machine, { up }: Machine, { stage, wiring }: StopCheckDeps): Promise<boolean> {
  const answer = { isApproved: false, hasEnded: false }
  const admin = up && wiring.adminOf(up)
  if (!admin) return false
  up.later(0, () => {
    const ask = async () =>
      (answer.isApproved = (await admin.lifecycle().stopObstacles(`m${target.number}`)).length === 0)
    void ask()
      .catch(() => {})
      .finally(() => (answer.hasEnded = true))
  })
  const endMs = stage.world.heap.now + ANSWERED_WITHIN_MS
  await stage.until(2 * ANSWERED_WITHIN_MS, () => answer.hasEnded || stage.world.heap.now >= endMs)
  return answer.isApproved
}

/** @returns the error codes of the keys that could not be written in time */
async function write(keys: readonly string[], { stage, guest, client }: StopCheckDeps): Promise<string[]> {
  const endMs = stage.world.heap.now + WRITABLE_WITHIN_MS
  const put = async (key: string): Promise<string[]> => {
    for (;;) {
      try {
        // Larger than what a link with a wrong MTU carries.
        await client.put(key, new Uint8Array(2_000))
        return []
      } catch (thrown) {
        if (stage.world.heap.now >= endMs) return [toKvError(thrown).code]
        await new Promise<void>((resolve) => guest.timers.after(1_000, resolve))
      }
    }
  }
  const result: { failures: string[] | null } = { failures: null }
  guest.begin(() => void Promise.all(keys.map(put)).then((all) => (result.failures = all.flat())))
  await stage.until(2 * WRITABLE_WITHIN_MS, () => result.failures !== null)
  return result.failures ?? ['no answer']
}
