/**
 * Sends one client retained messages from the store, a page at a time and as fast as it accepts them: those of a new
 * subscription, and the current value of a topic on which it was last sent an outdated one.
 */
import type { v1 } from '@base-kv/protocol'
import type { Host, Link } from '../host.ts'
import { MQTT_5 } from '../packets/packet-checks.ts'
import { FilterList } from './filter-list.ts'
import { fromBytes, keptPacket } from '../packets/packet-bytes.ts'
import type { LinkPacket, LivePacket } from '../packets/packet.ts'
import { withSharedPayload } from '../packets/shared-payloads.ts'
import type { RetainedMessages } from './retained-messages.ts'
import { retryUnlessRejected } from '../retry.ts'

/** Filters read at once. More than one, so that a large or unavailable filter does not block the others. */
const CONCURRENCY = 4
/** A refresh waits this long and for the end of a backlog, because the newer message often follows by itself. */
const REFRESH_DELAY_MS = 1_000
/** In place of a version: the client knows that the topic has no retained message. */
export const NO_MESSAGE = -1

export interface RetainedSenderDeps {
  readonly broker: Host
  readonly link: Link
  readonly messages: RetainedMessages
  /** Resolves when the client can take another page, or has disconnected. */
  room(): Promise<void>
  hasBacklog(): boolean
  isSubscribed(topic: string): boolean
  send(packet: LinkPacket, version: number): void
}

interface Job {
  readonly filter: string
  /** The filters of the SUBSCRIBE packet. Null in a refresh. */
  readonly request: FilterList | null
  /** In a refresh: the client has this version. */
  readonly knownVersion: number | undefined
  readonly isNeeded: () => boolean
  readonly done: () => void
}

/** The versions of the retained publications that the client was sent while a page was read, by topic. */
type SentMeanwhile = Map<string, number>

export class RetainedSender {
  readonly #deps: RetainedSenderDeps
  /** A new job replaces a waiting one of the same kind and filter, which bounds their number. */
  readonly #waiting = new Map<string, Job>()
  #running = 0
  readonly #reads = new Set<SentMeanwhile>()
  /** Topics to refresh, each with `Job.knownVersion`. */
  readonly #outdated = new Map<string, number | undefined>()
  #refreshTimer: NodeJS.Timeout | undefined

  constructor(deps: RetainedSenderDeps) {
    this.#deps = deps
  }

  /** Resolves when the matching messages are sent, or the client has unsubscribed or disconnected. */
  async subscribed(filters: readonly string[]): Promise<void> {
    const { subscriptions } = this.#deps.link
    const request = new FilterList(filters)
    const start = (filter: string): Promise<void> => {
      // False if the host has granted another filter.
      const isKnown = filter in subscriptions
      return this.#add(filter, request, () => !isKnown || filter in subscriptions)
    }
    await Promise.all(Array.from(request.filters, start))
  }

  /**
   * Call it for each live or queued message that the client is sent.
   * @param isLate a newer one has preceded it
   */
  noteSent({ topic = '', properties }: LivePacket, isLate: boolean): void {
    const version = properties?.retainedVersion
    if (version === undefined) return
    for (const sent of this.#reads) sent.set(topic, version)
    if (!isLate) return void this.#outdated.delete(topic)
    this.check(topic)
  }

  /**
   * Sends the topic's current message once the backlog has ended. Call it if the client may have had a newer message before
   * its last one, as on an earlier connection.
   * @param knownVersion of that last message; nothing is sent if it is current
   */
  check(topic: string, knownVersion?: number): void {
    this.#outdated.set(topic, knownVersion)
    this.#refreshTimer ??= setTimeout(() => this.#refresh(), REFRESH_DELAY_MS).unref()
  }

  #refresh(): void {
    const { link, hasBacklog, isSubscribed } = this.#deps
    if (!link.client.closed && hasBacklog()) return void this.#refreshTimer?.refresh()
    this.#refreshTimer = undefined
    for (const [topic, version] of this.#outdated) void this.#add(topic, null, () => isSubscribed(topic), version)
    this.#outdated.clear()
  }

  #add(filter: string, request: FilterList | null, isNeeded: () => boolean, knownVersion?: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const key = `${request ? 'subscribe' : 'refresh'} ${filter}`
    this.#waiting.get(key)?.done()
    this.#waiting.set(key, { filter, request, knownVersion, isNeeded, done: resolve })
    this.#startJobs()
    return promise
  }

  #startJobs(): void {
    for (const [key, job] of this.#waiting) {
      if (this.#running >= CONCURRENCY) return
      this.#waiting.delete(key)
      this.#running++
      void this.#run(job).then(() => {
        this.#running--
        job.done()
        this.#startJobs()
      })
    }
  }

  async #run(job: Job): Promise<void> {
    const { broker, link, room } = this.#deps
    const isNeeded = (): boolean => !link.client.closed && job.isNeeded()
    const shouldRetry = (thrown: unknown): boolean => {
      if (isNeeded()) broker.failed(thrown)
      return isNeeded()
    }
    let from: Uint8Array | null = null
    try {
      do {
        await room()
        if (!isNeeded()) return
        const start: Uint8Array | null = from
        from = await retryUnlessRejected(() => this.#sendPage(job, start), shouldRetry)
      } while (from?.length)
    } catch {
      // The client has gone, or the filter is over the store's limits and can match nothing.
    }
  }

  /** @returns the cursor of the next page */
  async #sendPage(job: Job, from: Uint8Array | null): Promise<Uint8Array | null> {
    const sent: SentMeanwhile = new Map()
    this.#reads.add(sent)
    try {
      const { messages, next } = await this.#deps.messages.page(job.filter, from)
      if (job.isNeeded()) this.#send(job, messages ?? [], sent)
      return next ?? null
    } finally {
      this.#reads.delete(sent)
    }
  }

  #send(
    { filter, request, knownVersion }: Job,
    messages: readonly v1.RetainedMessage.$Properties[],
    sent: SentMeanwhile,
  ): void {
    const { link, send } = this.#deps
    // No Local [MQTT-3.8.3-3]. An MQTT 3 bridge has it too, but only for live messages.
    const excludesOwn = request && link.version === MQTT_5 && link.subscriptions[filter]?.nl
    try {
      for (const { topic, packet, version } of messages) {
        if (!packet || (request && request.firstMatch(topic ?? '') !== filter)) continue
        if (version === knownVersion) continue
        // The page may be older than a message that was sent while it was read. Version 0 is unknown.
        const other = sent.get(topic ?? '')
        if (other === 0 || (other !== undefined && other >= (version ?? 0))) continue
        const {
          qos = 0,
          payload = '',
          properties,
          messageExpiry,
          clientId,
        } = withSharedPayload(fromBytes<LivePacket>(packet))
        if (excludesOwn && clientId === link.client.id) continue
        const limited = request ? qos : Math.min(qos, 1)
        const copy: LinkPacket = keptPacket({ topic: topic ?? '', payload, qos: limited, retain: true })
        const { forwarded, expirySeconds } = properties ?? {}
        if (forwarded ?? expirySeconds) Object.assign(copy, { properties: { forwarded, expirySeconds }, messageExpiry })
        // The client's other subscriptions have had the message.
        if (request) copy.subscriptionIds = [link.subscriptions[filter]?.subscriptionIdentifier ?? []].flat()
        send(copy, version ?? 0)
      }
      const isRemoved = !request && messages.length === 0 && !sent.has(filter)
      if (isRemoved && knownVersion !== NO_MESSAGE) send(keptPacket({ topic: filter, retain: true }), 0)
    } catch (thrown) {
      // The error comes from `authorizeForward` or an unreadable packet. A retry would repeat the page.
      link.fail(thrown)
    }
  }
}
