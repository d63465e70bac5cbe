/**
 * Builds `Ready` batches. The commit index, confirmed reads and outgoing appends are computed once per batch instead of
 * once per input.
 */
import type { LogIndex, Term } from '@base-kv/base'
import type { Core, LeaderState, Outbox } from './core.ts'
import { advanceCommit, isRemovalCommitted } from './membership.ts'
import { confirmReads, startReadRound } from './reads.ts'
import { sendAppends } from './replication.ts'
import { continueTransfer, handOver } from './transfer.ts'
import type { Entry, HardState, Ready } from './types.ts'

/** How far the persisted commit index may lag. It is only a startup hint, so it is not written with every entry. */
const COMMIT_HINT_ENTRIES = 64

const isCommitHintDue = (core: Core): boolean => core.commit - core.commitWritten >= COMMIT_HINT_ENTRIES

export function hasReady(core: Core): boolean {
  const { out, log } = core
  return (
    core.leading?.dirty === true ||
    out.messages.length > 0 ||
    out.afterPersist.length > 0 ||
    out.hardState ||
    out.status ||
    out.reads.length > 0 ||
    out.aborted.length > 0 ||
    out.pull !== null ||
    log.submitted < log.last ||
    log.truncateFrom !== null ||
    applicable(core) > core.applying
  )
}

export function takeReady(core: Core): Ready {
  if (core.leading?.dirty) updateLeader(core, core.leading)
  const { out, log } = core
  const truncateFrom = log.takeTruncation()
  const entries = log.takeUnwritten()
  const writesLog = truncateFrom !== null || entries.length > 0
  const hardState = out.hardState || (writesLog && isCommitHintDue(core)) ? takeHardState(core) : null
  const persistId = writesLog || hardState ? core.disk.begin(log.last, core.term, core.vote) : 0
  if (core.disk.idle && out.afterPersist.length > 0) out.messages = out.messages.concat(out.afterPersist.splice(0))
  const ready: Ready = {
    hardState,
    truncateFrom,
    entries,
    persistId,
    messages: orNone(out.messages),
    messagesAfterPersist: orNone(out.afterPersist),
    committed: takeCommitted(core),
    reads: orNone(out.reads),
    readsAborted: orNone(out.aborted),
    pullSnapshot: out.pull,
    statusChanged: out.status,
  }
  reset(out)
  return ready
}

const NONE: readonly never[] = []

/** An empty list stays in the outbox for the next batch. */
const orNone = <Item>(items: readonly Item[]): readonly Item[] => (items.length === 0 ? NONE : items)

function reset(out: Outbox): void {
  if (out.messages.length > 0) out.messages = []
  if (out.afterPersist.length > 0) out.afterPersist = []
  if (out.reads.length > 0) out.reads = []
  if (out.aborted.length > 0) out.aborted = []
  out.pull = null
  out.hardState = false
  out.status = false
}

function updateLeader(core: Core, leading: LeaderState): void {
  leading.dirty = false
  advanceCommit(core, leading)
  confirmReads(core, leading)
  if (startReadRound(core, leading)) confirmReads(core, leading)
  sendAppends(core, leading)
  continueTransfer(core, leading)
  leading.dirty = false
  // A removed leader steps down last, after sending the followers the commit index that covers its removal.
  if (isRemovalCommitted(core)) handOver(core, leading, 'removed')
}

function takeHardState(core: Core): HardState {
  core.commitWritten = core.commit
  return { term: core.term as Term, vote: core.vote, commit: core.commit as LogIndex }
}

/**
 * Highest index that may be applied. Entries must be locally durable, so that data never gets ahead of the log. Apply
 * pauses during a snapshot pull.
 */
function applicable(core: Core): number {
  return core.pull === null ? Math.min(core.commit, core.disk.stable) : core.applying
}

function takeCommitted(core: Core): readonly Entry[] {
  const to = applicable(core)
  if (to <= core.applying) return NONE
  const entries = core.log.slice(core.applying + 1, to, core.options.applyBytesMax)
  core.applying += entries.length
  core.log.trim(core.applying)
  return entries
}
