/** Keeps this node's durable member list, its peer links and its gossip report in step with the cluster. */
import type { Log, Timers } from '@base-kv/base'
import { type ClusterMember, isFullyServed, surveyServices } from '@base-kv/health'
import type { NodeIdentity } from '@base-kv/identity'
import { MACHINE_ATTRIBUTE } from '@base-kv/landscape'
import type { Overlay } from '@base-kv/overlay'
import type { NodePeers } from '@base-kv/server'
import {
  acceptanceRegister,
  encodeReport,
  type LostWrites,
  lostWritesRegister,
  type OwnFindings,
} from './gossip-records.ts'
import { storesAt } from './lost-writes.ts'
import { Roster } from './roster.ts'

/** Changes arrive in bursts, and one pass covers them all. */
const RECONCILE_DELAY_MS = 200
/** Conflicts and problems end without an event, so they are polled while there are any. */
const CONFLICT_POLL_MS = 5_000

interface MembershipDeps {
  readonly overlay: Overlay
  readonly identity: NodeIdentity
  readonly peers: NodePeers
  readonly timers: Timers
  readonly log: Log
  onReconciled(): void
  findings(): OwnFindings
}

export class Membership {
  readonly roster: Roster
  readonly #bootstrapsAlone: boolean
  readonly #ownStores: ReadonlySet<string>
  readonly #deps: MembershipDeps
  /** Stores whose last descriptor said that they leave permanently. */
  readonly #departing = new Set<string>()
  /** Addresses of remembered members that are expected to return. */
  #expected: readonly string[] = []
  /** All stores of other nodes, as of the last pass. */
  #stores: readonly ClusterMember[] = []
  #cancelReconcile: (() => void) | null = null
  #cancelPoll = (): void => {}
  #reportedFindings = ''
  #hasWarned = false
  #isStopped = false

  constructor(
    options: { readonly bootstrapsAlone: boolean; readonly stores: readonly string[] },
    deps: MembershipDeps,
  ) {
    this.#bootstrapsAlone = options.bootstrapsAlone
    this.#ownStores = new Set(options.stores)
    this.#deps = deps
    this.roster = new Roster(deps)
  }

  /** Gossip or the member list changed. */
  changed(): void {
    if (this.#isStopped) return
    this.#dial()
    this.#cancelReconcile ??= this.#deps.timers.after(RECONCILE_DELAY_MS, () => {
      this.#cancelReconcile = null
      this.reconcile()
    })
  }

  /** Call it when `findings` may have a new result. */
  reviewFindings(): void {
    if (JSON.stringify(this.#deps.findings()) !== this.#reportedFindings) this.changed()
  }

  reconcile(): void {
    const { overlay, identity } = this.#deps
    const { stores, retired = [] } = overlay.landscape()
    const live = new Set<string>()
    for (const { descriptor } of stores.filter((store) => store.live)) {
      const id = descriptor.id ?? ''
      live.add(id)
      identity.learnMachine(id, descriptor.attributes?.[MACHINE_ATTRIBUTE])
      if (descriptor.epochConfirmed) identity.learnEpoch(id, descriptor.epoch ?? '')
      if (descriptor.leaving === 'forGood') this.#departing.add(id)
      else if (descriptor.leaving === 'no') this.#departing.delete(id)
    }
    identity.reviewClaims()
    this.#deps.peers.announceEpochs()
    const leaving = new Set([...retired, ...this.#departing])
    this.#forgetUnreferenced(identity.members.flatMap(({ id }) => (leaving.has(id) && !live.has(id) ? id : [])))
    const unhosted = this.roster.ofRetiredServices()
    const withoutService = identity.members.flatMap(({ id }) => (unhosted.has(id) && !live.has(id) ? id : []))
    if (withoutService.length > 0) identity.forget(withoutService)
    // A store that is being decommissioned may still be needed for a quorum, so it is dialled until it is forgotten.
    this.#expected = [...new Set(identity.members.map(({ address }) => address))]
    overlay.remember(this.#expected)
    this.#dial()
    this.#report(live)
    const ids = (): string =>
      this.#stores
        .map(({ id }) => id)
        .sort()
        .join()
    const before = ids()
    this.#stores = this.roster.members(stores).filter(({ id }) => !this.#ownStores.has(id))
    if (ids() !== before) overlay.changed()
    this.#endAcceptances()
    this.#deps.onReconciled()
  }

  /** Tells every node that a peer has served a second cluster. */
  recordLostWrites(peer: Pick<LostWrites, 'node' | 'address' | 'report'>, atMs: number): void {
    const { overlay, log } = this.#deps
    log.error('a peer has served a second cluster', peer)
    const stores = storesAt(peer.address, this.roster.members())
    overlay.choose(new Map([lostWritesRegister({ ...peer, stores, atMs })])).catch((thrown: unknown) => {
      log.error('cannot store the report of a second cluster', { error: String(thrown) })
    })
  }

  /** The stores of a service to which this node has no connection. */
  disconnected(service: string): string[] {
    const reachable = new Set<string>(this.#deps.peers.reachable(service))
    return this.#stores
      .flatMap((store) => (store.service === service && !reachable.has(store.id) ? store.id : []))
      .sort()
  }

  stop(): void {
    this.#isStopped = true
    this.#cancelReconcile?.()
    this.#cancelPoll()
  }

  /** Includes dead members: a node that gossip cannot reach may still accept connections. */
  #dial(): void {
    const { overlay, peers } = this.#deps
    const gossiped = overlay.members().flatMap(({ address, state }) => (state === 'left' ? [] : address))
    peers.meet([...gossiped, ...this.#expected])
  }

  #forgetUnreferenced(candidates: readonly string[]): void {
    if (candidates.length === 0) return
    const { overlay, identity } = this.#deps
    const stores = overlay.landscape().stores.flatMap(({ live, descriptor }) => (live ? descriptor : []))
    const surveys = surveyServices({ stores, members: identity.members })
    // The missing ranges of a service may be on any of its stores.
    const served = new Set(surveys.filter(isFullyServed).map(({ name }) => name))
    const needed = new Set(identity.members.flatMap(({ id, service }) => (served.has(service) ? [] : id)))
    const referenced = new Set(surveys.flatMap(({ ranges }) => ranges.flatMap(({ members }) => members)))
    const gone = candidates.filter((id) => !referenced.has(id) && !needed.has(id))
    if (gone.length === 0) return
    identity.forget(gone)
    for (const id of gone) this.#departing.delete(id)
  }

  /** An accepted size no longer applies once a node has been added, even if that node leaves again. */
  #endAcceptances(): void {
    const { overlay, log } = this.#deps
    const services = this.roster.grownServices()
    if (services.length === 0) return
    log.info('a node has been added, so the accepted size no longer applies', { services: services.join() })
    overlay.choose(new Map(services.map((service) => acceptanceRegister(service, null)))).catch((thrown: unknown) => {
      log.error('cannot store the end of the accepted size', { error: String(thrown) })
    })
  }

  #report(live: ReadonlySet<string>): void {
    const { overlay, identity, log } = this.#deps
    const bootstrapsAlone = this.#bootstrapsAlone && identity.members.length > 0
    if (bootstrapsAlone && !this.#hasWarned) {
      this.#hasWarned = true
      log.warn('this node is configured to bootstrap alone, but its cluster has other members', {
        hint: 'set bootstrap.expect to 0 and list other nodes in cluster.seeds, or it can start a second cluster if it loses its disk while they cannot reach it',
      })
    }
    const absent = identity.members.filter(({ id }) => !live.has(id))
    const conflicts = identity.conflicts()
    const findings = this.#deps.findings()
    this.#reportedFindings = JSON.stringify(findings)
    this.#cancelPoll()
    if (conflicts.length > 0 || findings.problems?.length)
      this.#cancelPoll = this.#deps.timers.after(CONFLICT_POLL_MS, () => this.changed())
    const epochs = Object.fromEntries(absent.flatMap(({ service, epoch }) => (epoch ? [[service, epoch]] : [])))
    overlay.reportNode(encodeReport({ absent, conflicts, bootstrapsAlone, epochs, ...findings }))
  }
}
