import type { RangeId } from '@base-kv/base'
import type { EventHeap } from '@base-kv/test-kit'
import type { Network } from '../network.ts'
import type { Trace } from '../trace.ts'
import type { StoreCoverage } from './coverage.ts'
import type { Plan } from './plan.ts'

/** The state that all parts of one run share. Generic, so that machines can depend on it and not the reverse. */
export interface SharedWorld<Machine, Process> {
  readonly plan: Plan
  readonly heap: EventHeap
  readonly trace: Trace
  readonly coverage: StoreCoverage
  readonly machines: Machine[]
  readonly network: Network<(to: Process) => void>
  /** Faults are over. */
  calm: boolean
  /**
   * The last event in which a process was ended. Unlike a real process, its code runs to the end of that event, with its I/O
   * disconnected, so errors that it throws there are ignored.
   */
  endedAt: number
  /** Called when a process has ended, so that the nemesis can restart it. */
  crashed: (machine: Machine) => void
  /** The machine has just applied a split or merge. */
  reshaped: (machine: Machine) => void
  /** The machine has just submitted a configuration entry to its log. */
  reconfigured: (machine: Machine) => void
  /** A replica that does not lead has begun to send a snapshot of the range. */
  delegatedCopyBegan?: (range: RangeId) => void
}
