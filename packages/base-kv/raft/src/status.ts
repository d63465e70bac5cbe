import type { LogIndex, StoreId, Term } from '@base-kv/base'
import type { Core } from './core.ts'
import type { Progress, RaftStatus } from './types.ts'

export function statusOf(core: Core): RaftStatus {
  const { log, leading } = core
  const progress: Progress[] = []
  for (const peer of leading?.peers.values() ?? []) {
    if (peer.self) continue
    progress.push({
      member: peer.member,
      voter: peer.voter,
      match: peer.match as LogIndex,
      next: peer.next as LogIndex,
      state: peer.state,
      inflight: peer.inflight.count,
      silentMs: core.nowMs - peer.respondedMs,
    })
  }
  return {
    self: core.self,
    role: core.role,
    term: core.term as Term,
    vote: core.vote,
    leader: core.leader,
    commit: publicCommit(core),
    applied: core.applied as LogIndex,
    lastIndex: log.last as LogIndex,
    lastTerm: log.lastTerm as Term,
    stableIndex: core.disk.stable as LogIndex,
    snapshotIndex: log.snapshotIndex as LogIndex,
    config: core.config,
    configIndex: log.configIndex as LogIndex,
    transferTarget: leading?.transfer?.target ?? (null as StoreId | null),
    asleep: core.hibernating,
    leaderLogStart: core.leaderLogStart as LogIndex,
    termStart: leading?.termStart,
    progress,
  }
}

/** The commit index, capped at the entries that `ready` has returned, since the driver has not seen later ones. */
export function publicCommit(core: Core): LogIndex {
  return Math.min(core.commit, core.log.submitted) as LogIndex
}
