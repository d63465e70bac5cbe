/** What the adapter attaches to a message while it is being published. */
import type { PublishId } from '@base-kv/broker-state/internal'
import type { Packet } from './aedes-types.ts'
import type { Route } from './enqueue.ts'

/** IDs of QoS 2 messages from persistent sessions, keyed by the packet that is passed to `broker.publish`. */
export const publishIds = new WeakMap<Packet, PublishId>()

/** Saves shared subscriptions a second look-up. */
export const matchedRoutes: WeakMap<Packet, readonly Route[]> = new WeakMap()

/** A message on the emitter. `properties` is the only extensible field that aedes copies; MQTT 3 never sends it. */
export interface LivePacket extends Packet {
  properties?: {
    readonly publishId?: PublishId | undefined
    /** Set if the message was published with RETAIN: its version in retain.store, or 0 below feature level 3. */
    readonly retainedVersion?: number | undefined
    /** Clients whose queue had no room for the message. */
    readonly overflowed?: readonly string[]
  }
}

/** The chosen member of a shared subscription has no session. `routes` still lead to it. */
export class MemberGone extends Error {
  readonly routes: readonly Route[]

  constructor(routes: readonly Route[]) {
    super('the chosen member of a shared subscription has no session')
    this.routes = routes
  }
}
