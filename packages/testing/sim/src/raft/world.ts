import type { Member, Message, SharedHeartbeat, SnapshotMeta } from '@base-kv/raft'
import type { EventHeap } from '@base-kv/test-kit'
import type { Observer } from '../checkers/observer.ts'
import type { Disk } from './disk.ts'
import type { Coverage } from '../faults.ts'
import type { Network } from '../network.ts'
import type { Prng } from '../prng.ts'
import type { Registers } from '../registers.ts'
import type { Swarm } from './swarm.ts'
import type { Trace } from '../trace.ts'

export interface HeartbeatReply {
  readonly heartbeat: SharedHeartbeat
  /** null if the follower refused the heartbeat. */
  readonly syncMs: number | null
  /** Only the checkers see it. */
  readonly followerTerm: number
}

/** A packet between stores. A snapshot is requested separately from Raft messages and arrives in one piece. */
export type Payload =
  | { readonly kind: 'raft'; readonly message: Message }
  | { readonly kind: 'heartbeat'; readonly heartbeat: SharedHeartbeat }
  | ({ readonly kind: 'heartbeatReply' } & HeartbeatReply)
  | {
      readonly kind: 'pull'
      readonly from: Member
      readonly to: Member
      readonly token: number
      readonly snapshot: SnapshotMeta
    }
  | { readonly kind: 'state'; readonly to: Member; readonly token: number; readonly registers: Registers | null }

/** What all parts of one run share. */
export interface World {
  readonly swarm: Swarm
  readonly heap: EventHeap
  readonly trace: Trace
  readonly coverage: Coverage
  readonly observer: Observer
  /** By store number. */
  readonly disks: readonly Disk[]
  readonly network: Network<Payload>
  /** Randomness for the drivers and cores. Faults and clients have their own streams. */
  readonly prng: Prng
  /** Faults are over. */
  calm: boolean
  /** Notifies the clients that a node has acknowledged a write or become leader. */
  noticed: (what: 'acknowledged' | 'leader', number: number) => void
  /** Clients send nothing before this time. */
  quietUntilMs: number
  /** Numbers snapshot pulls, so that a late response is not matched to another pull, even after a restart. */
  pullCount: number
  /** The target of the leadership transfer in progress. */
  transferTo: number | null
}
