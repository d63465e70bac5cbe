/**
 * Failpoints at which a test can crash a real process: between two related writes, or between a write and its
 * acknowledgement. Only an armed one has an effect, the same as SIGKILL. See docs/adr/0009-kill-points.md.
 */
import { assert } from './assert.ts'
import { KvError } from './errors.ts'

export const killPoints = [
  /** The split is committed but not applied. */
  'split.apply',
  /** The log of the right half is durable, its data is not. */
  'split.logged',
  /** Both halves are durable; the right half's split record still exists. */
  'split.flushed',
  /** The split record is deleted. */
  'split.finished',
  /** The left range has applied the prepare entry, but has not notified the right range. */
  'merge.prepared',
  /** The right range has applied the freeze entry. */
  'merge.frozen',
  /** The commit-merge entry is committed but not applied. */
  'merge.apply',
  /** All keys are durable in the left range; the right range's log still exists. */
  'merge.flushed',
  /** The right range's tombstone is durable; the record of its absorption still exists. */
  'merge.entombed',
  /** The record of the right range's absorption is deleted. */
  'merge.finished',
  /** A Raft group has added this store; nothing is durable. */
  'replica.create',
  /** The empty replica is durable, and has sent no message. */
  'replica.created',
  /** The Raft group has removed this replica; nothing is durable. */
  'replica.destroy',
  /** The tombstone is durable; the data still exists. */
  'replica.entombed',
  /** The data is no longer referenced. */
  'replica.destroyed',
  /** A changed configuration is durable in the log. */
  'members.logged',
  /** A joint configuration is applied but not announced. */
  'members.joint',
  /** A non-joint configuration is applied but not announced. */
  'members.left',
  /** A snapshot is about to be fetched; no slot is allocated. */
  'snapshot.pull',
  /** One snapshot chunk is durable. */
  'snapshot.load',
  /** The whole snapshot is durable. */
  'snapshot.loaded',
  /** The intent to install the snapshot is durable. */
  'snapshot.install',
  /** The snapshot's data is installed; the log is still the old one. */
  'snapshot.swapped',
  /** The log is reset to start after the snapshot. */
  'snapshot.installed',
  /** Part of an unreferenced slot is deleted. */
  'slots.clear',
  /** The whole slot is deleted; the tables are not compacted. */
  'slots.cleared',
  /** A batch of applied data is sealed but not written. */
  'data.flush',
  /** A batch of applied data is durable but not acknowledged. */
  'data.flushed',
  /** The same two points for a batch of log entries and hard state. */
  'log.flush',
  'log.flushed',
  /** Log compaction has advanced the first index; nothing is durable. */
  'log.cut',
  /** The new first index is durable; the compacted entries still exist. */
  'log.shortened',
  /** The values of a batch are durable in a value file; the references to them are not. */
  'values.synced',
  /** Some live values of a value file are durably moved; its reverse index still exists. */
  'values.moved',
  /** Nothing refers to a value file, which still exists. */
  'values.retired',
  /** Part of a journal is copied to LevelDB. */
  'journal.copy',
  /** The whole copy is durable beside the journal; the identity still names the journal. */
  'journal.copied',
  /** The identity names LevelDB; the journal still exists. */
  'journal.committed',
  /** One file of the journal is removed. */
  'journal.remove',
] as const

export type KillPoint = (typeof killPoints)[number]

interface Armed {
  readonly point: KillPoint
  /** Remaining hits before the process dies. */
  left: number
  readonly die: () => void
}

// Invariant: set at most once, before the process does anything else.
let armed: Armed | null = null

/** Ends the process if it was armed here. */
export function killPoint(point: KillPoint): void {
  if (armed !== null && armed.point === point && --armed.left === 0) armed.die()
}

/**
 * Arms `name` or `name:hits`, such as `snapshot.load:3`. `die` must not return.
 * @throws KvError BadConfig
 */
export function armKillPoint(text: string, die: () => void): KillPoint {
  assert(armed === null, 'one kill point a process')
  const [name = '', count = '1', ...rest] = text.split(':')
  const point = killPoints.find((one) => one === name)
  if (point === undefined || !/^[1-9]\d{0,8}$/.test(count) || rest.length > 0) {
    throw new KvError('BadConfig', `there is no kill point ${text}`, {
      hint: `name[:count], where name is one of ${killPoints.join(', ')}`,
    })
  }
  armed = { point, left: Number(count), die }
  return point
}
