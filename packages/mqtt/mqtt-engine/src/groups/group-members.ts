/**
 * Joins and leaves shared subscriptions. Each member is a route of its group, and subscribes to a private topic
 * (shared-topic.ts in state-client) on which it gets its copies.
 */
import { ownBytes } from '@base-kv/base'
import {
  allPages,
  type BrokerState,
  currentIncarnation,
  type Membership,
  memberRoute,
  membersTopic,
} from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import type { Route } from '../publishing/enqueue.ts'
import { MESSAGE_BYTES_MAX } from '../packets/message-limits.ts'
import type { Client } from '../packets/packet.ts'
import { retryUnlessRejected } from '../retry.ts'

/** How long a message may take to arrive from a publisher that looked up the group before the member left. */
export const DRAIN_MS = 20_000

const SHARED = /^\$(o?)share\/([^/+#]+)\/(.+)$/

/** Parses `$share/GROUP/FILTER` and `$oshare/GROUP/FILTER`. */
export function memberOf(filter: string, { id }: Client): Membership | null {
  const found = SHARED.exec(filter)
  if (!found) return null
  const [, ordered, group = '', plain = ''] = found
  return { group, filter: plain, client: id, ordered: ordered === 'o' }
}

export const privateFilter = (member: Membership): string => membersTopic(member, member.filter)

/** A member's route has these two options. The second is mostly absent. */
const optionsOf = ({ options }: Route): string[] =>
  Buffer.from(options ?? [])
    .toString()
    .split('\0')

/** The broker of a clean member; empty for a persistent one. */
export const brokerOf = (member: Route): string => optionsOf(member)[0] ?? ''

/** The Maximum Packet Size of the connection that joined. */
export const packetBytesMaxOf = (member: Route): number => Number(optionsOf(member)[1] ?? Infinity)

/** The part of departures.ts that a host's members need. */
export interface GroupUpkeep {
  makeRoom(member: Membership): Promise<void>
  catchLateJobs(route: Route): void
  leaving(removal: Promise<void>): void
}

export interface GroupMembersDeps {
  readonly tenant: string
  readonly state: BrokerState
  /** Undefined while no engine runs. */
  departures(): GroupUpkeep | undefined
  isClosed(): boolean
  failed(error: unknown): void
  /**
   * Removes filters from the client's stored session.
   * @throws SessionLost, also without filters
   */
  unsubscribe(client: Client, filters: readonly string[]): Promise<void>
}

export class GroupMembers {
  readonly #broker: string
  readonly #deps: GroupMembersDeps
  /** The routes of this broker's clean members. Removal uses their incarnations, so it spares a newer route elsewhere. */
  readonly #cleanRoutes = new WeakMap<Client, Map<string, Route>>()

  /** Starts to remove the clean members of this broker's earlier runs. */
  constructor(broker: string, deps: GroupMembersDeps) {
    this.#broker = broker
    this.#deps = deps
    const { tenant, state } = deps
    const startedUs = currentIncarnation()
    const isStale = (route: Route): boolean =>
      Boolean(route.group) && brokerOf(route) === broker && (route.incarnation ?? 0) < startedUs
    void this.#untilDone(async () => {
      for await (const { routes } of allPages((from) => state.routes.list({ tenant, from }))) {
        await this.#remove((routes ?? []).filter(isStale))
      }
    })
  }

  /** @returns the added route, or null if the group is full or a clean client has disconnected */
  async join(client: Client, member: Membership, qos: number, packetBytesMax = Infinity): Promise<Route | null> {
    const { tenant, state } = this.#deps
    // Nothing would remove it.
    if (client.clean && client.closed) return null
    const options = [client.clean ? this.#broker : '', ...(packetBytesMax < MESSAGE_BYTES_MAX ? [packetBytesMax] : [])]
    const route = {
      ...memberRoute(member, state.routes.incarnations),
      qos,
      options: ownBytes(Buffer.from(options.join('\0'))),
    }
    if (client.clean) {
      const routes = this.#cleanRoutes.get(client) ?? new Map<string, Route>()
      this.#cleanRoutes.set(client, routes.set(privateFilter(member), route))
    }
    const add = async () => (await state.routes.add({ tenant, routes: [route] })).results?.[0]
    let result = await add()
    if (result === v1.RouteResult.ROUTE_GROUP_FULL) {
      await this.#deps.departures()?.makeRoom(member)
      result = await add()
    }
    if (result === v1.RouteResult.ROUTE_GROUP_FULL) return null
    // The client has just joined through a broker whose clock is ahead, and must retry.
    if (result !== v1.RouteResult.ROUTE_DONE)
      throw new Error(`client ${client.id} has a newer group membership on another broker; check the brokers' clocks`)
    return route
  }

  /** Afterwards the client should listen to its private topics for another `DRAIN_MS`. */
  async leave(client: Client, members: readonly Membership[]): Promise<void> {
    const routes = members.map((one) => memberRoute(one, this.#deps.state.routes.incarnations))
    const filters = members.map(privateFilter)
    if (!client.clean) await this.#deps.unsubscribe(client, [])
    // Before the subscriptions: a route that outlived its subscription would keep taking QoS 0 messages.
    await this.#remove(routes)
    for (const filter of filters) this.#cleanRoutes.get(client)?.delete(filter)
    if (!client.clean) await this.#deps.unsubscribe(client, filters)
  }

  /**
   * Call it when storing the subscriptions of new members has failed. The error does not decide which of them must leave:
   * a failed write may have been applied, or an earlier one may have stored the filter.
   * @param joined the results of `join`, by private filter
   */
  async leaveUnstored({ id: client }: Client, joined: ReadonlyMap<string, Route>): Promise<void> {
    const { tenant, state } = this.#deps
    if (joined.size === 0) return
    const stored = new Set(
      (await state.inboxes.getSession({ tenant, client })).subscriptions?.map(({ filter }) => filter),
    )
    await this.#remove([...joined].flatMap(([filter, route]) => (stored.has(filter) ? [] : route)))
  }

  /** Starts to remove a clean client from its groups. */
  disconnected(client: Client): void {
    const routes = this.#cleanRoutes.get(client)
    if (!routes) return
    const departures = this.#deps.departures()
    for (const route of routes.values()) if (route.qos) departures?.catchLateJobs(route)
    const removal = this.#untilDone(() => this.#remove([...routes.values()]))
    departures?.leaving(removal)
  }

  async #remove(routes: Route[]): Promise<void> {
    const { tenant, state } = this.#deps
    if (routes.length > 0) await state.routes.remove({ tenant, routes })
  }

  /** Retries until the broker closes, because a departed member that stays in its group takes messages from the others. */
  async #untilDone(remove: () => Promise<void>): Promise<void> {
    const shouldRetry = (thrown: unknown): boolean => {
      this.#deps.failed(thrown)
      return !this.#deps.isClosed()
    }
    await retryUnlessRejected(remove, shouldRetry).catch(() => {})
  }
}

/** Whether the member's jobs are stored until it acknowledges them. A clean member, or one at QoS 0, can lose them. */
export const storesJobs = (member: Route): boolean => Boolean(member.qos) && !brokerOf(member)
