/**
 * Gossip's gRPC calls. They use separate channels, so that a snapshot on a peer link cannot delay a probe. Channels
 * close soon after use, since the next call usually goes to another member.
 */
import { type HostId, hostId, type KvError, type Log, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ChannelOpener, RpcChannel, TlsOptions } from '@base-kv/rpc'
import { CHOOSE_PATH, DELIVER_PATH, FOUND_PATH, PROBE_EPOCH, PROBE_PATH, SYNC_PATH } from './gossip-service.ts'
import type { Cipher } from './cipher.ts'
import type { Traffic } from './traffic.ts'

const SYNC_WITHIN_MS = 5_000
const DELIVER_WITHIN_MS = 10_000
const FOUND_WITHIN_MS = 10_000
const CHOOSE_WITHIN_MS = 2_000
const CHANNEL_KEPT_MS = 5_000
/** Large messages in flight per member. Further ones are dropped, and anti-entropy repairs the loss. */
const DELIVERIES_MAX = 4

interface Used {
  readonly channel: RpcChannel
  usedMs: number
  deliveries: number
}

export class ReliableCalls {
  readonly #cipher: Cipher
  readonly #tls: TlsOptions | undefined
  readonly #log: Log
  readonly #nowMs: () => number
  readonly #traffic: Traffic
  readonly #openChannel: ChannelOpener
  readonly #channels = new Map<string, Used>()
  #closed = false

  constructor(deps: {
    readonly cipher: Cipher
    readonly tls: TlsOptions | undefined
    readonly log: Log
    readonly traffic: Traffic
    readonly openChannel: ChannelOpener
    nowMs(): number
  }) {
    this.#traffic = deps.traffic
    this.#cipher = deps.cipher
    this.#tls = deps.tls
    this.#log = deps.log
    this.#openChannel = deps.openChannel
    this.#nowMs = () => deps.nowMs()
  }

  /** The host at `address`; null on a timeout or if it has another epoch. */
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

  async sync(address: string, table: Uint8Array): Promise<{ reply: Uint8Array } | { failed: string; error?: KvError }> {
    try {
      const request = v1.GossipSyncRequest.encode({ table: this.#cipher.encrypt(table) }).finish()
      const bytes = await this.#ask(address, SYNC_PATH, request, SYNC_WITHIN_MS)
      const { table: encrypted, refused } = v1.GossipSyncReply.decode(bytes)
      if (refused) return { failed: refused }
      const reply = this.#cipher.decrypt(encrypted)
      return reply ? { reply } : { failed: 'the peer uses a different cluster.secret' }
    } catch (thrown) {
      return { failed: thrown instanceof Error ? thrown.message : String(thrown), error: toKvError(thrown) }
    }
  }

  /** Sends a bootstrap request. Undefined if there is no response or it cannot be decrypted. */
  async found(address: string, question: Uint8Array): Promise<Uint8Array | undefined> {
    try {
      const request = v1.GossipFoundRequest.encode({ question: this.#cipher.encrypt(question) }).finish()
      const reply = await this.#ask(address, FOUND_PATH, request, FOUND_WITHIN_MS)
      return this.#cipher.decrypt(v1.GossipFoundReply.decode(reply).answer)
    } catch {
      return undefined
    }
  }

  /** Sends overrides and returns the peer's. Undefined if the peer does not accept them in time. */
  async choose(address: string, from: HostId, choices: Uint8Array): Promise<Uint8Array | undefined> {
    try {
      const request = v1.GossipChooseRequest.encode({ from, choices: this.#cipher.encrypt(choices) }).finish()
      const reply = await this.#ask(address, CHOOSE_PATH, request, CHOOSE_WITHIN_MS)
      const { choices: encrypted } = v1.GossipChooseReply.decode(reply)
      return encrypted.length > 0 ? this.#cipher.decrypt(encrypted) : undefined
    } catch {
      return undefined
    }
  }

  deliver(address: string, from: HostId, message: Uint8Array): void {
    const used = this.#to(address)
    if (used.deliveries >= DELIVERIES_MAX) return
    used.deliveries++
    const request = v1.GossipDeliverRequest.encode({ from, message: this.#cipher.encrypt(message) }).finish()
    this.#ask(address, DELIVER_PATH, request, DELIVER_WITHIN_MS)
      .catch((thrown: unknown) => this.#log.debug('a large message was lost', { address, error: String(thrown) }))
      .finally(() => used.deliveries--)
  }

  /** Call it periodically. */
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
