import type { LogIndex, StoreId } from '@base-kv/base/internal'
import type { RangeVersion, ReplicaDescriptor } from '@base-kv/landscape/internal'
import type { Member, Message } from '@base-kv/raft/internal'
import type { UpgradeTarget } from './change/upgrade.ts'
import type { ReplicaTarget } from './membership/replica-change.ts'
import type { MergeTarget } from './merge/merge-coordinator.ts'
import type { MergeMessage } from './merge/merge-message.ts'
import type { Place } from './merge/merge-task.ts'
import type { RangeAdmin } from './range-admin.ts'
import type { RangeDriver } from './range-driver.ts'
import type { SnapshotRequest } from './snapshot/snapshot-transfer.ts'

/** Members that a released `Range` had before they moved to `admin` and `driver`. */
export abstract class RangeAliases {
  abstract readonly admin: RangeAdmin
  abstract readonly driver: RangeDriver

  /** @deprecated Use `admin.transferLeader`. */
  transferLeader(target: StoreId) {
    return this.admin.transferLeader(target)
  }

  /** @deprecated Use `admin.transferring`. */
  get transferring() {
    return this.admin.transferring
  }

  /** @deprecated Use `admin.handOver`. */
  handOver() {
    return this.admin.handOver()
  }

  /** @deprecated Use `admin.changeReplicas`. */
  changeReplicas(target: ReplicaTarget) {
    return this.admin.changeReplicas(target)
  }

  /** @deprecated Use `admin.split`. */
  split(key: Uint8Array, ver?: RangeVersion) {
    return this.admin.split(key, ver)
  }

  /** @deprecated Use `admin.merge`. */
  merge(target: MergeTarget, ver?: RangeVersion) {
    return this.admin.merge(target, ver)
  }

  /** @deprecated Use `admin.upgrade`. */
  upgrade(target: UpgradeTarget) {
    return this.admin.upgrade(target)
  }

  /** @deprecated Use `admin.wouldTakeBackFrom`. */
  wouldTakeBackFrom(other: Pick<ReplicaDescriptor, 'ver' | 'boundary'>) {
    return this.admin.wouldTakeBackFrom(other)
  }

  /** @deprecated Use `admin.nextCycle`. */
  nextTurn() {
    return this.admin.nextCycle()
  }

  /** @deprecated Use `driver.writes`. */
  get writes() {
    return this.driver.writes
  }

  /** @deprecated Use `driver.step`. */
  step(message: Message) {
    return this.driver.step(message)
  }

  /** @deprecated Use `driver.handleReady`. */
  turn(mayPropose: boolean) {
    return this.driver.handleReady(mayPropose)
  }

  /** @deprecated Use `driver.apply`. */
  apply() {
    return this.driver.apply()
  }

  /** @deprecated Use `driver.tick`. */
  tick(mayCampaign?: boolean) {
    return this.driver.tick(mayCampaign)
  }

  /** @deprecated Use `driver.hasCommands`. */
  get hasCommands() {
    return this.driver.hasCommands
  }

  /** @deprecated Use `driver.hasWork`. */
  get hasWork() {
    return this.driver.hasWork
  }

  /** @deprecated Use `driver.campaign`. */
  campaign() {
    return this.driver.campaign()
  }

  /** @deprecated Use `driver.isElectionDue`. */
  get isElectionDue() {
    return this.driver.isElectionDue
  }

  /** @deprecated Use `driver.isElecting`. */
  get isElecting() {
    return this.driver.isElecting
  }

  /** @deprecated Use `driver.leaderlessMs`. */
  get leaderlessMs() {
    return this.driver.leaderlessMs
  }

  /** @deprecated Use `driver.confirmRemoved`. */
  confirmDismissed(member: Member, onConfirmed: () => void) {
    return this.driver.confirmRemoved(member, onConfirmed)
  }

  /** @deprecated Use `driver.peerUnreachable`. */
  peerUnreachable(store: StoreId) {
    return this.driver.peerUnreachable(store)
  }

  /** @deprecated Use `driver.peerRestarted`. */
  peerRestarted(store: StoreId) {
    return this.driver.peerRestarted(store)
  }

  /** @deprecated Use `driver.isHibernating`. */
  get isResting() {
    return this.driver.isHibernating
  }

  /** @deprecated Use `driver.wakeIfNeeded`. */
  lookRound(reachable: ReadonlySet<StoreId>) {
    return this.driver.wakeIfNeeded(reachable)
  }

  /** @deprecated Use `driver.wake`. */
  wake() {
    return this.driver.wake()
  }

  /** @deprecated Use `driver.close`. */
  close(why: string) {
    return this.driver.close(why)
  }

  /** @deprecated Use `driver.closeAbsorbed`. */
  closeAbsorbed(why: string) {
    return this.driver.closeAbsorbed(why)
  }

  /** @deprecated Use `driver.check`. */
  get replicaCheck() {
    return this.driver.check
  }

  /** @deprecated Use `driver.snapshots.outgoing`. */
  get snapshotsOut() {
    return this.driver.snapshots.outgoing
  }

  /** @deprecated Use `driver.snapshots.send`. */
  sendSnapshot(request: SnapshotRequest) {
    return this.driver.snapshots.send(request)
  }

  /** @deprecated Use `driver.snapshots.isPulling`. */
  get isPulling() {
    return this.driver.snapshots.isPulling
  }

  /** @deprecated Use `driver.snapshots.abortPull`. */
  giveUpPull(why: string) {
    return this.driver.snapshots.abortPull(why)
  }

  /** @deprecated Use `driver.merge.receive`. */
  hear(message: MergeMessage, sender: StoreId) {
    return this.driver.merge.receive(message, sender)
  }

  /** @deprecated Use `driver.merge.frozenFor`. */
  get frozenFor() {
    return this.driver.merge.frozenFor
  }

  /** @deprecated Use `driver.merge.hasDecided`. */
  hasDecided(task: LogIndex) {
    return this.driver.merge.hasDecided(task)
  }

  /** @deprecated Use `driver.merge.learnCommit`. */
  learnCommit(place: Place) {
    return this.driver.merge.learnCommit(place)
  }

  /** @deprecated Use `driver.merge.requestRecords`. */
  requestRecords() {
    return this.driver.merge.requestRecords()
  }
}
