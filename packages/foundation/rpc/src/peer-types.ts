import type { Log } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import type { TlsOptions } from './tls-options.ts'

export interface PeerLinkOptions {
  readonly address: string
  readonly tls?: TlsOptions
  readonly log: Log
  /** This node's handshake, rebuilt for each attempt. */
  hello(): v1.HelloRequest.$Properties
  /** The handshake has succeeded and the Raft stream is open. */
  onUp(hello: v1.HelloReply): void
  /** Called only after `onUp`. The link keeps reconnecting. */
  onDown(reason: string): void
  /**
   * Follows `onDown` unless the same process answers a new handshake at once. That process has then probably ended, whereas after
   * a reset of the connection it still answers.
   */
  readonly onGone: () => void
  /** The peer has rejected the handshake. Called once per distinct reason; the link then retries slowly. */
  onRefused(reason: string, hello: v1.HelloReply): void
  readonly timing?: Partial<PeerTiming>
  /** The round-trip time at which a probe is late. Absent: the link is not probed. */
  readonly probeTimeoutMs?: number
  /** Probes have begun to be late or lost, which makes the link slow from that time on. Infinity: they pass again. */
  readonly onSlowFrom?: (monotonicMs: number) => void
  /** Called after each timely probe with the shortest recent round trip. */
  readonly onRoundTrip: (roundTripMs: number) => void
  /** A probe was answered with the peer's wall clock, as it was at some time during the round trip. */
  readonly onClock?: (wallMs: number, roundTripMs: number) => void
  /** Bytes queued for the peer, beyond which frames are dropped. Default: `limits.peerQueueBytesMax`. */
  readonly queueBytesMax?: number
}

export interface PeerTiming {
  /** Interval of keepalive frames on an idle stream, in both directions. */
  readonly heartbeatMs: number
  /** The link is dropped after this long without a frame. */
  readonly silenceMs: number
  readonly redialMinMs: number
  readonly redialMaxMs: number
  /** For this long after a link is created or goes down, the reconnect delay is at most `redialSoonMs`. */
  readonly redialSoonForMs: number
  readonly redialSoonMs: number
  readonly refusedRetryMs: number
}

/** A one-way link to a peer, which reconnects until it is closed. The peer sends over its own link. */
export interface PeerLink {
  readonly address: string
  /** The peer's latest handshake reply. Undefined while the link is down. */
  readonly hello: v1.HelloReply | undefined
  /** Whether recent probes were all late or lost. */
  readonly isSlow: boolean
  /** Resolves when `isSlow` is up to date. */
  probe(): Promise<void>
  /**
   * Sends an encoded `RaftFrame`. Returns false, and drops it, if the link is down or its queue is full.
   * @param isControl whether the frame may overtake the others, on the connection for heartbeats and elections
   * @throws KvError if it exceeds `limits.raftFrameBytesMax`
   */
  sendFrame(frame: Uint8Array, isControl?: boolean): boolean
  /**
   * Uses a second connection, so that it never delays Raft. Leaving the loop cancels the call.
   * @throws KvError
   */
  pullSnapshot(request: v1.PullSnapshotRequest.$Properties): AsyncIterable<v1.SnapshotChunk>
  close(): void
}

/** The server side. */
export interface PeerHandlers {
  /** Called for Hello, and again when a Raft stream opens. A non-empty `refused` rejects the caller. */
  hello(request: v1.HelloRequest): v1.HelloReply.$Properties
  /** Takes a whole encoded `RaftFrame` that holds `packed`. `from` is this stream's handshake. Throwing ends the stream. */
  onPacked(from: v1.HelloRequest, frame: Buffer): void
  /**
   * Called when a Raft stream opens. The function that it returns is called after the stream's last message, if the caller closes
   * the stream or its connection breaks.
   */
  onStream(from: v1.HelloRequest): () => void
  /** Called every second while the caller's probes of this node are late or lost. */
  onSlowLink(from: v1.HelloRequest): void
  snapshot(request: v1.PullSnapshotRequest): AsyncIterable<v1.SnapshotChunk.$Properties>
}
