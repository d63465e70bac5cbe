import type { Config, Member, RaftMachine, Role } from '@base-kv/raft'
import type { Disk } from '../raft/disk.ts'
import type { LogImage } from '../raft/log-image.ts'

/** The checkers' view of one replica between a start and a crash: its status, its driver's state, and their last observation. */
export interface View {
  readonly number: number
  readonly self: Member
  readonly machine: RaftMachine
  /** The driver's in-memory copy of the log. */
  readonly log: LogImage
  readonly disk: Disk
  readonly seen: Seen
}

/** The state after the previous step. */
interface Seen {
  role: Role
  term: number
  commit: number
  /** The current configuration and its log index. */
  config: Config
  configIndex: number
  /** Last entry that was handed out to be applied. */
  handedOut: number
  /** The last persist ID that the core issued. */
  persistId: number
}

/**
 * The current configuration: the newest in the log, since a configuration takes effect when appended. It is read from the log
 * rather than from the core, except for an entry that the core has not handed out yet.
 */
export function configInForce(view: View, nowMs: number): { readonly index: number; readonly config: Config } {
  const logged = view.log.configAt(view.log.last)
  if (view.machine.lastIndex <= view.log.last) return logged
  const status = view.machine.status(nowMs)
  return status.configIndex > view.log.last ? { index: status.configIndex, config: status.config } : logged
}
