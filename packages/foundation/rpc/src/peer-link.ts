/**
 * The link to one peer, which reconnects until it is closed. Each attempt has its own channel, so no state of a broken
 * connection is reused. An attempt goes from dialling (Hello sent) through opening (Raft stream requested) to up (first
 * frame received), which only `#lost` ends; then the link waits for the next attempt.
 *
 * While the link is up, a second connection carries the control stream. TCP can take seconds to send a large append over a
 * long link, and a heartbeat after it would wait as long. The loss of either stream takes the link down.
 *
 * The silence timeout is a last resort: a crashed peer's sockets close, which ends the stream and calls `onDown` at
 * once.
 */
import { KvError, limits, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { openChannel } from './channel.ts'
import type { ChannelOpener, ChannelOptions, ClientBidi, RpcChannel } from './channel-types.ts'
import { LinkProbe } from './link-probe.ts'
import type { PeerLink, PeerLinkOptions, PeerTiming } from './peer-types.ts'
import {
  controlPath,
  defaultTiming,
  emptyFrame,
  expectedHostMetadata,
  helloMetadata,
  helloPath,
  linkIdMetadata,
  pullSnapshotPath,
  raftPath,
  slowLinkFrame,
} from './peer-wire.ts'
import { SilenceWatch } from './silence-watch.ts'
import { throttledWarn } from './throttled-warn.ts'

const BULK_WINDOW_BYTES = 4 * 1024 * 1024
/** A running peer answers a new handshake within this time. The address of a stopped container may not even refuse one. */
const ANSWERS_WITHIN_MS = 50
/** On a slow link it gets this many round trips instead: for TCP, TLS, HTTP/2 and the call. */
const HANDSHAKE_ROUND_TRIPS = 4

/** @param open replaced by tests */
export function openPeerLink(options: PeerLinkOptions, open: ChannelOpener = openChannel): PeerLink {
  return new DiallingLink(options, open)
}

class DiallingLink implements PeerLink {
  readonly address: string
  readonly #options: PeerLinkOptions
  readonly #open: ChannelOpener
  readonly #timing: PeerTiming
  readonly #warn: ReturnType<typeof throttledWarn>
  /** A separate connection, so that snapshots never delay Raft messages. */
  readonly #bulk: RpcChannel
  readonly #probe: LinkProbe | null
  /** The current attempt or connection. Events of older channels are ignored. */
  #channel: RpcChannel | undefined
  #stream: ClientBidi | undefined
  #controlChannel: RpcChannel | undefined
  /** Set once the peer has accepted it. Until then, `#stream` carries all frames. */
  #controlStream: ClientBidi | undefined
  #hello: v1.HelloReply | undefined
  #watchTimer: NodeJS.Timeout | undefined
  #redialTimer: NodeJS.Timeout | undefined
  #redialMs: number
  #downSince = performance.now()
  #upSince = 0
  /** The process whose connection has just been lost, until it answers again or is reported as gone. */
  #missing: { readonly hostId: string; readonly timer: NodeJS.Timeout } | undefined
  #attempts = 0
  #sendProgress = 0
  #wroteSinceBeat = false
  #refused = ''
  #closed = false

  constructor(options: PeerLinkOptions, open: ChannelOpener) {
    this.address = options.address
    this.#options = options
    this.#open = open
    this.#warn = throttledWarn(options.log)
    this.#timing = { ...defaultTiming, ...options.timing }
    this.#redialMs = this.#timing.redialMinMs
    this.#bulk = open(options.address, { ...this.#channelOptions(), windowBytes: BULK_WINDOW_BYTES })
    const { probeTimeoutMs } = options
    this.#probe = probeTimeoutMs
      ? new LinkProbe(open(options.address, this.#channelOptions()), probeTimeoutMs, options)
      : null
    // Deferred, because callbacks must not fire before the owner holds the link.
    this.#redialAfter(0)
  }

  get hello(): v1.HelloReply | undefined {
    return this.#hello
  }

  get isSlow(): boolean {
    return this.#probe?.isSlow ?? false
  }

  async probe(): Promise<void> {
    await this.#probe?.run()
  }

  sendFrame(frame: Uint8Array, isControl = false): boolean {
    const stream = (isControl && this.#controlStream) || this.#stream
    if (this.#hello === undefined || stream === undefined) return false
    const { queueBytesMax = limits.peerQueueBytesMax } = this.#options
    if (frame.length > limits.raftFrameBytesMax) {
      throw new KvError('BadRequest', `Raft messages of ${frame.length} bytes fit in no frame`)
    }
    if (stream.queuedBytes + frame.length > queueBytesMax) return false
    if (stream === this.#stream) this.#wroteSinceBeat = true
    stream.write(frame)
    return true
  }

  async *pullSnapshot(request: v1.PullSnapshotRequest.$Properties): AsyncIterable<v1.SnapshotChunk> {
    const bytes = v1.PullSnapshotRequest.encode(request).finish()
    for await (const chunk of this.#bulk.serverStream(pullSnapshotPath, bytes)) {
      yield decode(() => v1.SnapshotChunk.decode(chunk), this.address)
    }
  }

  close(): void {
    if (this.#closed) return
    this.#closed = true
    clearTimeout(this.#redialTimer)
    clearTimeout(this.#missing?.timer)
    this.#drop()
    this.#bulk.close()
    this.#probe?.close()
  }

  #channelOptions(): ChannelOptions {
    const { tls, log } = this.#options
    return { ...(tls === undefined ? {} : { tls }), log, stuckMs: this.#timing.silenceMs }
  }

  #dial(): void {
    if (this.#closed) return
    const channel = this.#open(this.address, this.#channelOptions())
    this.#channel = channel
    const watch = new SilenceWatch(this.#timing.silenceMs)
    this.#watchTimer = setInterval(() => this.#beat(channel, watch), this.#timing.heartbeatMs)
    const hello = this.#options.hello()
    channel.unary(helloPath, v1.HelloRequest.encode(hello).finish(), { deadlineMs: this.#timing.silenceMs }).then(
      (bytes) => {
        if (this.#channel !== channel) return
        try {
          this.#answered(
            channel,
            watch,
            hello,
            decode(() => v1.HelloReply.decode(bytes), this.address),
          )
        } catch (thrown) {
          this.#lost(channel, toKvError(thrown).message)
        }
      },
      (thrown: unknown) => {
        const { code, message: reason, hint } = toKvError(thrown)
        if (/^(?:Unauthenticated|PermissionDenied)$/.test(code)) {
          this.#warn('cannot authenticate with a peer', { address: this.address, reason, hint })
        }
        this.#lost(channel, reason)
      },
    )
  }

  #answered(channel: RpcChannel, watch: SilenceWatch, hello: v1.HelloRequest.$Properties, reply: v1.HelloReply): void {
    watch.received()
    this.#settleMissing(reply.hostId)
    if (reply.refused !== '') {
      const isNew = reply.refused !== this.#refused
      this.#refused = reply.refused
      this.#drop()
      this.#redialAfter(this.#timing.refusedRetryMs)
      if (isNew) this.#options.onRefused(reply.refused, reply)
      return
    }
    this.#refused = ''
    const linkId = Buffer.from(`${hello.hostId} ${this.address} ${++this.#attempts}`).toString('base64')
    const stream = channel.bidi(
      raftPath,
      {
        onMessage: () => {
          watch.received()
          if (this.#channel === channel && this.#hello === undefined) this.#up(channel, linkId, reply)
        },
        onEnd: (error) => this.#lost(channel, error?.message ?? 'the peer ended the stream'),
      },
      {
        metadata: {
          [helloMetadata]: encodeStreamHello(hello),
          [expectedHostMetadata]: Buffer.from(reply.hostId).toString('base64'),
          [linkIdMetadata]: linkId,
        },
      },
    )
    this.#stream = stream
    stream.write(emptyFrame)
  }

  #up(channel: RpcChannel, linkId: string, reply: v1.HelloReply): void {
    this.#openControlStream(channel, linkId)
    this.#hello = reply
    this.#upSince = performance.now()
    this.#redialMs = this.#timing.redialMinMs
    this.#probe?.connected(reply)
    this.#options.onUp(reply)
  }

  #openControlStream(channel: RpcChannel, linkId: string): void {
    this.#controlChannel = this.#open(this.address, this.#channelOptions())
    const stream = this.#controlChannel.bidi(
      controlPath,
      {
        onMessage: () => {
          if (this.#channel === channel) this.#controlStream = stream
        },
        onEnd: (error) => this.#lost(channel, error?.message ?? 'the peer ended the stream'),
      },
      { metadata: { [linkIdMetadata]: linkId } },
    )
    stream.write(emptyFrame)
  }

  #beat(channel: RpcChannel, watch: SilenceWatch): void {
    const sendProgress = this.#stream?.sendProgress ?? 0
    if (sendProgress > this.#sendProgress) watch.received()
    this.#sendProgress = sendProgress
    if (watch.silent) return this.#lost(channel, `nothing was heard for ${this.#timing.silenceMs} ms`)
    if (this.#hello !== undefined && this.isSlow) this.#stream?.write(slowLinkFrame)
    else if (this.#hello !== undefined && !this.#wroteSinceBeat) this.#stream?.write(emptyFrame)
    this.#wroteSinceBeat = false
    this.#probe?.beat()
  }

  #lost(channel: RpcChannel, reason: string): void {
    if (this.#channel !== channel) return
    const before = this.#hello
    this.#drop()
    if (before === undefined) {
      this.#redialAfter(this.#backOffMs())
      this.#options.log.debug('a peer cannot be reached', { address: this.address, reason })
      return this.#settleMissing(null)
    }
    this.#downSince = performance.now()
    // A connection that breaks as soon as it is made must not be dialled in a tight loop.
    const delayMs = this.#downSince - this.#upSince < this.#timing.redialMinMs ? this.#backOffMs() : 0
    const answerMs = Math.max(ANSWERS_WITHIN_MS, HANDSHAKE_ROUND_TRIPS * (this.#probe?.roundTripMs ?? 0))
    this.#redialAfter(delayMs)
    this.#missing = { hostId: before.hostId, timer: setTimeout(() => this.#settleMissing(null), delayMs + answerMs) }
    this.#options.onDown(reason)
  }

  #redialAfter(delayMs: number): void {
    this.#redialTimer = setTimeout(() => this.#dial(), delayMs)
  }

  #backOffMs(): number {
    const soon = performance.now() - this.#downSince < this.#timing.redialSoonForMs
    const delayMs = soon ? Math.min(this.#redialMs, this.#timing.redialSoonMs) : this.#redialMs
    this.#redialMs = Math.min(2 * this.#redialMs, this.#timing.redialMaxMs)
    return delayMs
  }

  /** @param hostId the process that has answered at this address, or null if none has */
  #settleMissing(hostId: string | null): void {
    const missing = this.#missing
    if (!missing) return
    this.#missing = undefined
    clearTimeout(missing.timer)
    if (hostId !== missing.hostId) this.#options.onGone()
  }

  /** Abandons the current attempt and ignores its later events. */
  #drop(): void {
    clearInterval(this.#watchTimer)
    const channels = [this.#channel, this.#controlChannel]
    this.#channel = this.#controlChannel = undefined
    this.#stream = this.#controlStream = undefined
    this.#hello = undefined
    this.#probe?.disconnected()
    for (const channel of channels) channel?.close()
  }
}

/** Encodes the handshake for a stream's metadata, without the fields that can be large. */
function encodeStreamHello({ stores, ...hello }: v1.HelloRequest.$Properties): string {
  const brief = { ...hello, stores: (stores ?? []).map((store) => ({ ...store, renewed: [], recreations: [] })) }
  return Buffer.from(v1.HelloRequest.encode(brief).finish()).toString('base64')
}

function decode<T>(read: () => T, address: string): T {
  try {
    return read()
  } catch (cause) {
    throw new KvError('InternalError', `${address} returned a malformed message`, { cause })
  }
}
