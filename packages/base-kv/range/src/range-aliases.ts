import type { LogIndex, StoreId } from '@base-kv/base'
import type { RangeVersion, ReplicaDescriptor } from '@base-kv/landscape'
import type { Member, Message } from '@base-kv/raft'
import type { UpgradeTarget } from './change/upgrade.ts'
import type { ReplicaTarget } from './membership/replica-change.ts'
import type { MergeTarget } from './merge/merge-coordinator.ts'
import type { MergeMessage } from './merge/merge-message.ts'
import type { Place } from './merge/merge-task.ts'
import type { RangeAdmin } from './range-admin.ts'
import type { RangeDriver } from './range-driver.ts'
import type { SnapshotRequest } from './snapshot/snapshot-transfer.ts'

/** Keeps programs working that call these members directly on a `Range`. New code uses `admin` and `driver`. */
export abstract class RangeAliases {
  abstract readonly admin: RangeAdmin
  abstract readonly driver: RangeDriver

  transferLeader(target: StoreId) {
    return this.admin.transferLeader(target)
  }

  get transferring() {
    return this.admin.transferring
  }

  handOver() {
    return this.admin.handOver()
  }

  changeReplicas(target: ReplicaTarget) {
    return this.admin.changeReplicas(target)
  }

  split(key: Uint8Array, ver?: RangeVersion) {
    return this.admin.split(key, ver)
  }

  merge(target: MergeTarget, ver?: RangeVersion) {
    return this.admin.merge(target, ver)
  }

  upgrade(target: UpgradeTarget) {
    return this.admin.upgrade(target)
  }

  wouldTakeBackFrom(other: Pick<ReplicaDescriptor, 'ver' | 'boundary'>) {
    return this.admin.wouldTakeBackFrom(other)
  }

  nextTurn() {
    return this.admin.nextCycle()
  }

  get writes() {
    return this.driver.writes
  }

  step(message: Message) {
    return this.driver.step(message)
  }

  turn(mayPropose: boolean) {
    return this.driver.handleReady(mayPropose)
  }

  apply() {
    return this.driver.apply()
  }

  tick(mayCampaign?: boolean) {
    return this.driver.tick(mayCampaign)
  }

  get hasCommands() {
    return this.driver.hasCommands
  }

  get hasWork() {
    return this.driver.hasWork
  }

  campaign() {
    return this.driver.campaign()
  }

  get isElectionDue() {
    return this.driver.isElectionDue
  }

  get isElecting() {
    return this.driver.isElecting
  }

  get leaderlessMs() {
    return this.driver.leaderlessMs
  }

  confirmDismissed(member: Member, onConfirmed: () => void) {
    return this.driver.confirmRemoved(member, onConfirmed)
  }

  peerUnreachable(store: StoreId) {
    return this.driver.peerUnreachable(store)
  }

  peerRestarted(store: StoreId) {
    return this.driver.peerRestarted(store)
  }

  get isResting() {
    return this.driver.isHibernating
  }

  lookRound(reachable: ReadonlySet<StoreId>) {
    return this.driver.wakeIfNeeded(reachable)
  }

  wake() {
    return this.driver.wake()
  }

  close(why: string) {
    return this.driver.close(why)
  }

  closeAbsorbed(why: string) {
    return this.driver.closeAbsorbed(why)
  }

  get replicaCheck() {
    return this.driver.check
  }

  get snapshotsOut() {
    return this.driver.snapshots.outgoing
  }

  sendSnapshot(request: SnapshotRequest) {
    return this.driver.snapshots.send(request)
  }

  get isPulling() {
    return this.driver.snapshots.isPulling
  }

  giveUpPull(why: string) {
    return this.driver.snapshots.abortPull(why)
  }

  hear(message: MergeMessage, sender: StoreId) {
    return this.driver.merge.receive(message, sender)
  }

  get frozenFor() {
    return this.driver.merge.frozenFor
  }

  hasDecided(task: LogIndex) {
    return this.driver.merge.hasDecided(task)
  }

  learnCommit(place: Place) {
    return this.driver.merge.learnCommit(place)
  }

  requestRecords() {
    return this.driver.merge.requestRecords()
  }
}
