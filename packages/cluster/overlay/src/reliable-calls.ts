/**
 * Gossip's calls over gRPC, each address with a channel of its own: a snapshot under way on the peers' links must not make
 * a probe late. Channels are closed soon after their last use: the next call mostly goes to somebody else.
 */
import { type HostId, hostId, type Log } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ChannelOpener, RpcChannel, TlsOptions } from '@base-kv/rpc'
import { CHOOSE_PATH, DELIVER_PATH, FOUND_PATH, PROBE_EPOCH, PROBE_PATH, SYNC_PATH } from './gossip-service.ts'
import type { Seal } from './seal.ts'
import type { Traffic } from './traffic.ts'

const SYNC_WITHIN_MS = 5_000
const DELIVER_WITHIN_MS = 10_000
const FOUND_WITHIN_MS = 10_000
const CHOOSE_WITHIN_MS = 2_000
const CHANNEL_KEPT_MS = 5_000
/** Large messages on their way to one member; further ones are dropped, comparing makes up for them. */
const DELIVERIES_MAX = 4

interface Used {
  readonly channel: RpcChannel
  usedMs: number
  deliveries: number
}

export class ReliableCalls {
  readonly #seal: Seal
  readonly #tls: TlsOptions | undefined
  readonly #log: Log
  readonly #nowMs: () => number
  readonly #traffic: Traffic
  readonly #openChannel: ChannelOpener
  readonly #channels = new Map<string, Used>()
  #closed = false

  constructor(deps: {
    readonly seal: Seal
    readonly tls: TlsOptions | undefined
    readonly log: Log
    readonly traffic: Traffic
    readonly openChannel: ChannelOpener
    nowMs(): number
  }) {
    this.#traffic = deps.traffic
    this.#seal = deps.seal
    this.#tls = deps.tls
    this.#log = deps.log
    this.#openChannel = deps.openChannel
    this.#nowMs = () => deps.nowMs()
  }

  /** Who answers there; null when nobody does in time, or a node of another epoch. */
  async probe(address: string, timeoutMs: number, epoch: string | null = null): Promise<HostId | null> {
    try {
      const reply = await this.#ask(
        address,
        PROBE_PATH,
        new Uint8Array(0),
        timeoutMs,
        epoch ? { [PROBE_EPOCH]: epoch } : undefined,
      )
      const { hostId: host } = v1.GossipProbeReply.decode(reply)
      return host.length > 0 && host.length <= 64 ? hostId(host) : null
    } catch {
      return null
    }
  }

  async sync(address: string, table: Uint8Array): Promise<{ reply: Uint8Array } | { failed: string }> {
    try {
      const request = v1.GossipSyncRequest.encode({ table: this.#seal.close(table) }).finish()
      const bytes = await this.#ask(address, SYNC_PATH, request, SYNC_WITHIN_MS)
      const { table: sealed, refused } = v1.GossipSyncReply.decode(bytes)
      if (refused) return { failed: refused }
      const reply = this.#seal.open(sealed)
      return reply ? { reply } : { failed: 'the peer uses a different cluster.secret' }
    } catch (thrown) {
      return { failed: thrown instanceof Error ? thrown.message : String(thrown) }
    }
  }

  /** A question about a first range; undefined when no answer comes, or none that can be opened. */
  async found(address: string, question: Uint8Array): Promise<Uint8Array | undefined> {
    try {
      const request = v1.GossipFoundRequest.encode({ question: this.#seal.close(question) }).finish()
      const reply = await this.#ask(address, FOUND_PATH, request, FOUND_WITHIN_MS)
      return this.#seal.open(v1.GossipFoundReply.decode(reply).answer)
    } catch {
      return undefined
    }
  }

  /** Operators' choices; undefined when they are not taken in time. */
  async choose(address: string, from: HostId, choices: Uint8Array): Promise<Uint8Array | undefined> {
    try {
      const request = v1.GossipChooseRequest.encode({ from, choices: this.#seal.close(choices) }).finish()
      const reply = await this.#ask(address, CHOOSE_PATH, request, CHOOSE_WITHIN_MS)
      const { choices: sealed } = v1.GossipChooseReply.decode(reply)
      return sealed.length > 0 ? this.#seal.open(sealed) : undefined
    } catch {
      return undefined
    }
  }

  deliver(address: string, from: HostId, message: Uint8Array): void {
    const used = this.#to(address)
    if (used.deliveries >= DELIVERIES_MAX) return
    used.deliveries++
    const request = v1.GossipDeliverRequest.encode({ from, message: this.#seal.close(message) }).finish()
    this.#ask(address, DELIVER_PATH, request, DELIVER_WITHIN_MS)
      .catch((thrown: unknown) => this.#log.debug('a large message was lost', { address, error: String(thrown) }))
      .finally(() => used.deliveries--)
  }

  /** To be called now and then. */
  closeUnused(): void {
    for (const [address, { channel, usedMs, deliveries }] of this.#channels) {
      if (deliveries > 0 || this.#nowMs() - usedMs < CHANNEL_KEPT_MS) continue
      channel.close()
      this.#channels.delete(address)
    }
  }

  close(): void {
    this.#closed = true
    for (const { channel } of this.#channels.values()) channel.close()
    this.#channels.clear()
  }

  async #ask(
    address: string,
    path: string,
    request: Uint8Array,
    deadlineMs: number,
    metadata?: Record<string, string>,
  ): Promise<Uint8Array> {
    const reply = await this.#to(address).channel.unary(path, request, { deadlineMs, ...(metadata && { metadata }) })
    this.#traffic.exchanged(request, reply)
    return reply
  }

  #to(address: string): Used {
    let used = this.#channels.get(address)
    if (!used) {
      const channel = this.#openChannel(address, { log: this.#log, ...(this.#tls ? { tls: this.#tls } : {}) })
      used = { channel, usedMs: 0, deliveries: 0 }
      if (!this.#closed) this.#channels.set(address, used)
    }
    used.usedMs = this.#nowMs()
    return used
  }
}
