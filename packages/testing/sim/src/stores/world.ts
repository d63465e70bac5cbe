import type { Machine, Process } from './machine.ts'
import type { SharedWorld } from './shared-world.ts'

/** A message in transit: the action to run on the receiving process. */
export type Packet = (to: Process) => void

export type World = SharedWorld<Machine, Process>
