import { MessageType, type Member, type Message } from '@base-kv/raft'
import type { Disk } from '../raft/disk.ts'
import { memberKey, memberText, quorumOf, sameMember, storeNumber } from '../raft/members.ts'
import { configInForce, type View } from './view.ts'
import { must } from './violation.ts'

/** Checks a leader's state: its match indexes are true, and it steps down if a majority is silent or only its disk hangs. */
export class Leadership {
  private readonly disks: readonly Disk[]
  private readonly electionTimeoutMs: number
  private term = -1
  private readonly matches = new Map<number, number>()
  private readonly heardMs = new Map<number, number>()
  /** The sync time that each member last reported. */
  private readonly syncMs = new Map<number, number>()
  /** The start of the observation; earlier silence is ignored. */
  private watchFromMs = 0
  private diskFromMs = 0
  private lastTickMs = Number.NEGATIVE_INFINITY
  private configIndex = -1
  /** When it last had entries that were not committed and durable. */
  private workMs = Number.NEGATIVE_INFINITY

  constructor(disks: readonly Disk[], electionTimeoutMs: number) {
    this.disks = disks
    this.electionTimeoutMs = electionTimeoutMs
  }

  received({ type, from, term, hintIndex }: Message, nowMs: number): void {
    if (type === MessageType.heartbeatResponse) this.answered(from, term, nowMs, hintIndex)
    else if (type === MessageType.appendResponse || type === MessageType.sleepResponse) this.answered(from, term, nowMs)
  }

  /** A member has answered while it was in `term`. */
  answered(from: Member, term: number, nowMs: number, syncMs?: number): void {
    if (term !== this.term) return
    this.heardMs.set(memberKey(from), nowMs)
    if (syncMs !== undefined) this.syncMs.set(memberKey(from), syncMs)
  }

  /** Call after a leader's Ready cycle. */
  cycled(view: View, nowMs: number): void {
    const { machine, log, self } = view
    if (machine.role !== 'leader') return
    this.enter(machine.term, nowMs)
    for (const { member, match, next, state } of machine.status(nowMs).progress) {
      const key = memberKey(member)
      const before = this.matches.get(key) ?? 0
      must(
        'replication',
        match >= before,
        () => `${memberText(self)} takes the match of ${memberText(member)} back from ${before} to ${match}`,
      )
      must(
        'replication',
        (match < next || state === 'snapshot') && next <= machine.lastIndex + 1,
        () =>
          `${memberText(self)}: match ${match}, next ${next} of ${memberText(member)}, the log ends at ${machine.lastIndex}`,
      )
      this.matches.set(key, match)
      if (match > before && match > log.snapshot.index) this.checkMatch(view, member, match)
    }
  }

  /** Call after a tick of a core that is not hibernating. */
  ticked(view: View, nowMs: number): void {
    const { machine, disk, self } = view
    const gapMs = nowMs - this.lastTickMs
    this.lastTickMs = nowMs
    if (machine.role !== 'leader') return
    this.enter(machine.term, nowMs)
    const timeout = this.electionTimeoutMs
    const { index, config } = configInForce(view, nowMs)
    // A pause or hibernation restarts the disk timeout.
    if (gapMs >= timeout) this.diskFromMs = nowMs
    const hangsMs = disk.busySinceMs === null ? 0 : nowMs - Math.max(disk.busySinceMs, this.diskFromMs)
    const isHealthy = (member: Member): boolean =>
      (this.syncMs.get(memberKey(member)) ?? Infinity) < timeout / 4 &&
      (this.heardMs.get(memberKey(member)) ?? 0) > nowMs - timeout / 2 &&
      this.matches.get(memberKey(member)) === machine.lastIndex
    must(
      'hung disk',
      hangsMs < 2 * timeout || !quorumOf(config, isHealthy),
      () => `${memberText(self)} leads although its disk hangs since ${disk.busySinceMs}`,
    )
    if (gapMs >= timeout / 2 || index !== this.configIndex) this.watchFromMs = nowMs
    this.configIndex = index
    if (machine.commit < machine.lastIndex || disk.busySinceMs !== null) this.workMs = nowMs
    // A leader that is stuck asks its followers nothing for three timeouts, and then starts a new CheckQuorum window.
    const silenceMs = nowMs - this.workMs < 8 * timeout ? 4 * timeout : 0
    if (nowMs - this.watchFromMs < 4 * timeout + silenceMs) return
    const alive = (member: Member): boolean =>
      sameMember(member, self) || (this.heardMs.get(memberKey(member)) ?? 0) >= nowMs - 3.5 * timeout - silenceMs
    must(
      'check quorum',
      quorumOf(config, alive),
      () => `${memberText(self)} leads term ${machine.term} without a quorum that answers`,
    )
  }

  private enter(term: number, nowMs: number): void {
    if (term === this.term) return
    this.term = term
    this.matches.clear()
    this.heardMs.clear()
    this.syncMs.clear()
    this.watchFromMs = nowMs
  }

  /** A follower of the term cannot lose what it stored, so a match must be true now. */
  private checkMatch(view: View, member: Member, match: number): void {
    const replica = this.disks[storeNumber(member.store)]?.replica
    if (!replica || !sameMember(replica.self, member) || replica.hardState.term > view.machine.term) return
    const held = match <= replica.log.snapshot.index || replica.log.matches(match, view.log.termOrSnapshot(match))
    must(
      'replication',
      held,
      () => `${memberText(view.self)} believes that ${memberText(member)} holds ${match}; it does not`,
    )
  }
}
