/** The recent decisions of a store's balancers. A decision that repeats is logged once, even if its measurements change. */
import { type KvErrorCode, limits } from '@base-kv/base'
import type { Command } from '@base-kv/landscape'
import type { Decision, Verdict } from './decide.ts'
import { withoutMeasurements } from './quantities.ts'

export interface Decided extends Pick<Decision, 'figures'> {
  /** For display only. */
  readonly atWallMs: number
  /** Class name. */
  readonly balancer: string
  /** A verdict; `done` or `failed` for a command's result; `refused` for an invalid override. */
  readonly what: Verdict | 'done' | 'failed' | 'refused'
  readonly command: Command | null
  readonly reason: string
  /** The code of the error with which a command has failed. */
  readonly code?: KvErrorCode
}

/** Under load, the reasons for doing nothing change so often that they would push the moves out of the log. */
const IDLE_ENTRIES_MAX = 100

const isIdle = ({ what }: Decided): boolean => what === 'idle'

export class DecisionLog {
  readonly #decided: Decided[] = []
  /** The decisions of the previous evaluation. */
  #previous: ReadonlySet<string> = new Set()

  /** Oldest first. */
  get decided(): readonly Decided[] {
    return this.#decided
  }

  add(decided: Decided): void {
    this.#decided.push(decided)
    if (isIdle(decided) && this.#decided.filter(isIdle).length > IDLE_ENTRIES_MAX)
      this.#decided.splice(this.#decided.findIndex(isIdle), 1)
    if (this.#decided.length > limits.balancingDecisionsMax) this.#decided.shift()
  }

  /** Adds the decisions of one evaluation, except those that other stores execute and log. */
  addLook(decisions: readonly Decision[], atWallMs: number): void {
    const current = new Set<string>()
    for (const { balancer, verdict, command, reason, figures, obstacle } of decisions) {
      if (verdict === 'elsewhere') continue
      const what = command === null ? withoutMeasurements(reason) : `${command.kind} ${command.range}`
      // A disabled balancer's moves change with every landscape. Log only its first move, and none of its idle results.
      const key = verdict === 'disabled' ? `${balancer} disabled` : `${balancer} ${verdict} ${what}`
      const isKnown = this.#previous.has(key) || current.has(key)
      if (verdict === 'disabled' && command === null && !isKnown) continue
      current.add(key)
      if (verdict !== 'issue' && isKnown) continue
      if (verdict === 'stale' && command !== null && this.#isDone(command)) continue
      this.add({
        atWallMs,
        balancer,
        what: verdict,
        command,
        ...(figures && { figures }),
        reason: obstacle === '' ? reason : `${reason}; ${obstacle}`,
      })
    }
    this.#previous = current
  }

  /** A balancer proposes a completed move again until the landscape shows its result. */
  #isDone(command: Command): boolean {
    const move = moveKey(command)
    const last = this.#decided.findLast((one) => one.command?.range === command.range && moveKey(one.command) === move)
    return last?.what === 'done'
  }
}

/** Leaves out the versions, which rise during a move, and the split key, which can differ between evaluations. */
const moveKey = (command: Command): string =>
  JSON.stringify(command, ['kind', 'range', 'right', 'voters', 'learners', 'target'])
