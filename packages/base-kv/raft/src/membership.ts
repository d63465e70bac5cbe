/**
 * Membership changes. Each must commit before the next starts, and the leader must first commit an entry of its own
 * term. Otherwise leaders of successive terms could make different changes and reach disjoint quorums. Once a joint
 * configuration commits, the current leader appends the entry that leaves it.
 */
import type { StoreId, Term } from '@base-kv/base'
import { encodeConfig } from './config-codec.ts'
import { changeTo, isJoint, isVoter, leaveJoint, memberOf } from './config.ts'
import type { Core, LeaderState } from './core.ts'
import type { PeerProgress } from './progress.ts'
import { quorumValue } from './quorum.ts'
import { termCommitted } from './reads.ts'
import { appendAsLeader } from './roles.ts'
import { noteCommitQuorum } from './spare-voters.ts'
import { type ChangeResult, EntryType } from './types.ts'

export function changeMembers(
  core: Core,
  target: { readonly voters: readonly StoreId[]; readonly learners: readonly StoreId[] },
): ChangeResult {
  const { leading } = core
  if (!leading) return { ok: false, reason: 'notLeader' }
  if (leading.transfer) return { ok: false, reason: 'transferring' }
  if (core.log.configIndex > core.commit || isJoint(core.config)) return { ok: false, reason: 'changeUnderWay' }
  if (!termCommitted(core, leading)) return { ok: false, reason: 'termNotCommitted' }
  if (leading.uncommittedBytes >= core.options.uncommittedBytesMax) return { ok: false, reason: 'full' }
  if (!target.voters.every((store) => memberOf(core.config, store))) return { ok: false, reason: 'newVoter' }
  const config = changeTo(core.config, target, core.log.last + 1)
  if (!config) return { ok: false, reason: 'badConfig' }
  const index = appendAsLeader(core, leading, EntryType.config, encodeConfig(config))
  return { ok: true, index, term: core.term as Term }
}

/** The highest index that is durable on a quorum. */
export const quorumIndex = (leading: LeaderState): number => quorumValue(leading, matchOf)

const matchOf = ({ match }: PeerProgress): number => match

/** Advances the commit index, and leaves a joint configuration once it commits. */
export function advanceCommit(core: Core, leading: LeaderState): void {
  for (;;) {
    const held = quorumIndex(leading)
    // Entries of earlier terms commit only through an entry of the current term (Raft paper, figure 8).
    if (held <= core.commit || held < leading.termStart) return
    const from = Math.max(core.commit + 1, leading.termStart)
    let bytes = 0
    for (let index = from; index <= held; index++) bytes += core.log.cached(index).data.length
    leading.uncommittedBytes -= bytes
    leading.pace.committed(bytes, core.nowMs, leading.peers)
    noteCommitQuorum(leading, held)
    core.commit = held
    if (core.log.configIndex > held) return
    if (!isJoint(core.config)) return
    // The quorum changes with this entry, so loop to recompute the commit index.
    appendAsLeader(core, leading, EntryType.config, encodeConfig(leaveJoint(core.config)))
  }
}

/** Whether a committed configuration has removed or demoted this replica. */
export function isRemovalCommitted(core: Core): boolean {
  return core.log.configIndex <= core.commit && !isVoter(core.config, core.self)
}
