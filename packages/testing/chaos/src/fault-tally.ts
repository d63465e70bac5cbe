/** Accounts for every step of a schedule: it was done, it failed, or it was skipped. */
import { type FaultKind, isRangeChange, type PlannedFault } from './schedule.ts'

/** Range changes have only an upper bound, because the node faults keep many of them from running. */
export function describePlan(schedule: readonly PlannedFault[]): string {
  const changes = schedule.filter(({ kind }) => isRangeChange(kind)).length
  const faults = `${schedule.length - changes} node faults planned`
  return changes === 0
    ? faults
    : `${faults}, and up to ${changes} range changes, which may be refused while nodes are down`
}

export class FaultTally {
  readonly done = new Map<FaultKind, number>()
  readonly failed = new Map<FaultKind, number>()

  add(kind: FaultKind, outcome: 'done' | 'failed'): void {
    this[outcome].set(kind, (this[outcome].get(kind) ?? 0) + 1)
  }

  /** Returns one line for the node faults, and one for the range changes if any were planned. */
  describe(schedule: readonly PlannedFault[]): string[] {
    const total = (counts: ReadonlyMap<FaultKind, number>, ofRanges: boolean): number =>
      [...counts].reduce((sum, [kind, count]) => sum + (isRangeChange(kind) === ofRanges ? count : 0), 0)
    const faults = `node faults: ${total(this.done, false)} done, ${total(this.failed, false)} failed`
    const planned = schedule.filter(({ kind }) => isRangeChange(kind)).length
    if (planned === 0) return [faults]
    const done = total(this.done, true)
    const failed = total(this.failed, true)
    const skipped = planned - done - failed
    const reason = skipped === 0 ? '' : ' because an earlier change was still running or no range was suitable'
    const expected = failed === 0 ? '' : ' (expected while nodes are down or a range is changing)'
    return [faults, `range changes: ${done} done, ${failed} refused${expected}, ${skipped} skipped${reason}`]
  }
}
