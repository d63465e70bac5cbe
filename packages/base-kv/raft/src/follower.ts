/**
 * Handles messages from the current term's leader. The log is frozen during a snapshot pull, because installing the
 * snapshot would discard entries acknowledged in the meantime.
 */
import { assert, KvError } from '@base-kv/base'
import { decodeConfig } from './config-codec.ts'
import { wellFormed } from './config.ts'
import type { Core } from './core.ts'
import { becomeFollower } from './roles.ts'
import { isSnapshotArriving } from './stuck-leader.ts'
import { type Entry, EntryType, type Message, MessageType, type SnapshotMeta } from './types.ts'

/** @throws KvError Corrupt if the leader's log conflicts with a locally committed entry */
export function onAppend(core: Core, message: Message): void {
  const { from, index, logTerm, entries } = message
  const { log } = core
  if (core.pull !== null || !isValidAppend(message)) return
  checkCommittedPrefix(core, message)
  // By leader completeness, locally committed entries match the leader's log, even if compacted.
  const committedCount = Math.max(0, core.commit - index)
  if (committedCount > entries.length) {
    accept(core, message, core.commit)
    return
  }
  if (committedCount === 0 && !log.matches(index, logTerm)) {
    const hint = Math.max(log.lastWithTermAtMost(index, logTerm), core.commit)
    core.sendInTerm(
      core.message(MessageType.appendResponse, from, {
        reject: true,
        index,
        hintIndex: hint,
        hintTerm: log.term(hint) as number,
      }),
    )
    return
  }
  appendEntries(core, committedCount === 0 ? entries : entries.slice(committedCount))
  const matched = index + entries.length
  advance(core, Math.min(message.commit, matched))
  accept(core, message, matched)
}

/**
 * Verifies that the leader's log contains the locally committed entries. This fails only if disks were rolled back, in
 * which case following the leader would mix two histories.
 */
function checkCommittedPrefix({ log, commit }: Core, { index, logTerm, entries }: Message): void {
  const at = Math.min(commit, index + entries.length)
  if (at < index || at < log.snapshotIndex) return
  const term = at === index ? logTerm : (entries[at - index - 1] as Entry).term
  if (log.matches(at, term)) return
  throw new KvError(
    'Corrupt',
    `entry ${at} of term ${log.term(at)} is committed here, the leader has one of term ${term}`,
    {
      hint: 'a data directory may have been rolled back; compare the replicas with `base-kv range list`',
    },
  )
}

/** Appends entries, truncating the log only at a term conflict. */
function appendEntries(core: Core, entries: readonly Entry[]): void {
  const { log } = core
  let configChanged = false
  for (const entry of entries) {
    if (entry.index <= log.last) {
      if (log.matches(entry.index, entry.term)) continue
      assert(entry.index > core.commit, () => `committed entry ${entry.index} conflicts with the leader's`)
      const before = log.configIndex
      log.truncate(entry.index)
      core.disk.truncated(entry.index)
      core.withdrawAcks(entry.index)
      if (log.configIndex !== before) configChanged = true
    }
    if (log.append(entry)) configChanged = true
  }
  if (configChanged) core.out.status = true
}

export function onHeartbeat(core: Core, message: Message): void {
  learnFromHeartbeat(core, message.commit, message.index)
  if (message.round === 0) return
  // The wire has no field of its own for the state of the snapshot, so `force` carries it.
  const fields = { round: message.round, hintIndex: Math.floor(core.syncMs), force: isSnapshotArriving(core) }
  core.sendInTerm(core.message(MessageType.heartbeatResponse, message.from, fields))
}

export function learnFromHeartbeat(core: Core, commit: number, leaderLogStart: number): void {
  if (core.pull === null && commit <= core.log.last) advance(core, commit)
  if (leaderLogStart > 0) core.leaderLogStart = leaderLogStart
}

export function onSnapshotOffer(core: Core, message: Message): void {
  const { snapshot } = message
  if (core.pull !== null || snapshot === null || !wellFormed(snapshot.config)) return
  if (snapshot.config.voters.length === 0 || snapshot.term > core.term) return
  // If the log already has the snapshot's entry, just commit it. Installing would discard later acknowledged entries.
  if (core.log.matches(snapshot.index, snapshot.term)) advance(core, snapshot.index)
  if (snapshot.index <= core.commit) {
    accept(core, message, core.commit)
    return
  }
  core.pull = { from: message.from, snapshot }
  core.out.pull = core.pull
}

/** Resets the core to a snapshot that the driver has durably installed. */
export function installSnapshot(core: Core, snapshot: SnapshotMeta): void {
  assert(core.pull !== null, 'a snapshot is installed only after it was requested')
  assert(snapshot.index >= core.pull.snapshot.index, () => `snapshot ${snapshot.index} is older than what was offered`)
  assert(snapshot.index > core.commit, () => `snapshot ${snapshot.index} is not after the commit index ${core.commit}`)
  assert(wellFormed(snapshot.config) && snapshot.config.voters.length > 0, 'a snapshot carries a configuration')
  core.pull = null
  core.out.pull = null
  core.pullProgressMs = null
  core.log.reset(snapshot)
  core.disk.reset(snapshot.index)
  core.commit = snapshot.index
  core.applying = snapshot.index
  core.applied = snapshot.index
  if (snapshot.term > core.term) becomeFollower(core, snapshot.term, null)
  core.out.status = true
  core.restartTimer()
  if (core.leader)
    core.sendAfterPersist(core.message(MessageType.appendResponse, core.leader, { index: snapshot.index }))
}

function accept(core: Core, message: Message, index: number): void {
  core.pullProgressMs = null
  core.sendAfterPersist(core.message(MessageType.appendResponse, message.from, { index }))
}

function advance(core: Core, commit: number): void {
  if (commit > core.commit) core.commit = commit
}

/** Validates an append: contiguous indexes, non-decreasing terms and well-formed configurations. */
function isValidAppend({ index, logTerm, entries, term }: Message): boolean {
  let before = logTerm as number
  let at = index as number
  for (const entry of entries) {
    at++
    if (entry.index !== at || entry.term < before || entry.term > term) return false
    if (entry.type === EntryType.config && !decodeConfig(entry.data)?.voters.length) return false
    before = entry.term
  }
  return logTerm <= term
}
