/**
 * Forwards client operations over one bidirectional stream per peer, batched into frames and matched to replies by ID.
 * If the stream breaks, reads are retryable and writes already sent have an unknown outcome.
 */
import { errorCodes, KvError, type KvErrorCode, limits, PendingMap, receivedReason } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BidiHandler, ClientBidi, RpcChannel, ServiceTable } from '@base-kv/rpc'
import { clientIdFromBytes, clientIdToBytes, type RequestId } from '@base-kv/range'
import { Answers } from './answers.ts'
import { FrameCounts } from './frame-counts.ts'
import type { ForwardedWait, Gateway, GatewayReply, GatewayRequest } from './gateway.ts'

export const FORWARD_PATH = '/basekv.v1.Peer/Forward'

interface Open {
  readonly write: boolean
  readonly reply: GatewayReply
}

/** Frame size that triggers an immediate send. Leaves room for one more maximum-size operation. */
const FRAME_BYTES = limits.raftFrameBytesMax / 4
/** Estimated encoding overhead per operation. */
const OPERATION_BYTES = 64

/** The sending side. */
export class OperationStream {
  readonly #bidi: ClientBidi
  readonly #frames: FrameCounts
  readonly #open = new PendingMap<number, Open>()
  // Unsent operations. Invariant: each is also in `#open`.
  #ops: v1.ForwardOp.$Properties[] = []
  #opsBytes = 0
  #nextId = 1
  #sendScheduled = false
  #ended = false

  constructor(channel: RpcChannel, onEnd: () => void, frames = new FrameCounts()) {
    this.#frames = frames
    this.#bidi = channel.bidi(FORWARD_PATH, {
      onMessage: (bytes) => this.#receive(bytes),
      onEnd: (error) => {
        onEnd()
        // After a clean end, the peer has not read the unanswered operations. `Unreachable` means none was sent.
        this.#breakAll(error === undefined || error.code === 'Unreachable')
      },
    })
  }

  /** Returns false, without sending, if the stream is full or closed. */
  send(request: GatewayRequest, hops: number, reply: GatewayReply, wait?: ForwardedWait): boolean {
    if (this.#ended || this.#open.size >= limits.pipelineInFlightMax) return false
    if (this.#bidi.queuedBytes > limits.peerQueueBytesMax) return false
    const id = this.#nextId
    this.#nextId = id === 0xffff_ffff ? 1 : id + 1
    this.#open.set(id, { write: request.write, reply })
    const { store: storeName, key, write, kind, consistency, body, requestId } = request
    const op: v1.ForwardOp.$Properties = { id, storeName, key, write, kind, consistency, body, hops }
    const maxWaitMs = wait?.maxWaitMs ?? request.maxWaitMs
    if (maxWaitMs) op.maxWaitMs = maxWaitMs
    if (wait?.waitedMs) op.waitedMs = wait.waitedMs
    this.#ops.push(requestId ? { ...op, ...requestIdToWire(requestId) } : op)
    this.#opsBytes += key.length + body.length + OPERATION_BYTES
    if (this.#ops.length >= limits.pipelineFrameOpsMax || this.#opsBytes >= FRAME_BYTES) this.#send()
    else if (!this.#sendScheduled) {
      this.#sendScheduled = true
      setImmediate(() => {
        this.#sendScheduled = false
        this.#send()
      })
    }
    return true
  }

  close(): void {
    this.#bidi.cancel()
    this.#breakAll(false)
  }

  #send(): void {
    if (this.#ops.length === 0 || this.#ended) return
    this.#frames.request++
    this.#bidi.write(v1.ForwardRequest.encode({ ops: this.#ops }).finish())
    this.#ops = []
    this.#opsBytes = 0
  }

  #receive(bytes: Buffer): void {
    for (const result of v1.ForwardReply.decode(bytes).results ?? []) {
      const open = this.#open.take(result.id ?? 0)
      if (!open) continue
      const position = result.position ?? undefined
      if (result.code) open.reply(errorFromWire(result), undefined, position)
      else open.reply(null, result.reply ?? EMPTY, position)
    }
  }

  /** Fails all pending operations. `untouched` means that the peer processed none of them. */
  #breakAll(untouched: boolean): void {
    if (this.#ended) return
    this.#ended = true
    const unsent = new Set(this.#ops.map((op) => op.id))
    this.#ops = []
    for (const [id, { write, reply }] of this.#open) {
      this.#open.take(id)
      reply(
        write && !untouched && !unsent.has(id)
          ? new KvError('OutcomeUnknown', 'the connection to the leader was lost before its response', {
              hint: 'read the key to see whether the write was applied',
            })
          : new KvError('TryLater', 'the connection to the leader ended', { hint: 'retry the request' }),
      )
    }
  }
}

function errorFromWire(result: v1.ForwardResult.$Properties): KvError {
  const code = result.code && result.code in errorCodes ? (result.code as KvErrorCode) : 'InternalError'
  const message = result.message ?? ''
  const reason = receivedReason(result.reason)
  return new KvError(code, message, { ...(result.hint && { hint: result.hint }), reason })
}

/**
 * The receiving side. Its size limit exceeds the client's, because a frame may batch a maximum-size request with
 * others.
 */
export const forwardService = (gateway: Gateway, frames = new FrameCounts()): ServiceTable => ({
  requestBytesMax: limits.raftFrameBytesMax,
  bidi: { [FORWARD_PATH]: forwardHandler(gateway, frames) },
})

function forwardHandler(gateway: Gateway, frames: FrameCounts): BidiHandler {
  return (_call, stream) => {
    const answers = new Answers<v1.ForwardResult.$Properties>(stream, (results) => {
      frames.reply++
      return v1.ForwardReply.encode({ results }).finish()
    })
    const consumer = answers.consumer()
    stream.onMessage = (bytes) => {
      for (const op of v1.ForwardRequest.decode(bytes).ops ?? []) {
        const id = op.id ?? 0
        // A well-behaved sender enforces the same limit.
        if (!answers.begin()) {
          answers.answer({ id, code: 'TryLater', message: 'too many operations in flight on this stream' }, 0)
          continue
        }
        const request = op.write ? requestOf(op, gateway) : { ...requestOf(op, gateway), consumer }
        gateway.executeForwarded(request, op.hops ?? 1, (failure, reply, at) => {
          const position = at ?? null
          const error = failure ?? (op.write ? null : answers.refusal())
          if (error) {
            const { code, message, hint, reason = null } = error
            answers.answer({ id, code, message, hint, reason, position }, message.length + hint.length)
          } else answers.answer({ id, reply: reply ?? null, position }, reply?.length ?? 0)
        })
      }
    }
  }
}

const EMPTY = new Uint8Array(0)

const requestOf = (op: v1.ForwardOp.$Properties, gateway: Gateway): GatewayRequest => ({
  store: op.storeName ?? '',
  key: op.key ?? EMPTY,
  write: op.write ?? false,
  kind: op.kind ?? 0,
  consistency: op.consistency ?? 0,
  body: op.body ?? EMPTY,
  requestId: requestIdFromWire(op),
  maxWaitMs: op.maxWaitMs ?? 0,
  sinceMs: op.waitedMs ? gateway.timeAgo(op.waitedMs) : undefined,
})

const requestIdToWire = ({ client, sequence, seen, isRetry }: RequestId) => ({
  client: clientIdToBytes(client),
  sequence,
  seen,
  retry: isRetry,
})

function requestIdFromWire({ client, sequence, seen, retry }: v1.ForwardOp.$Properties): RequestId | null {
  const id = client && clientIdFromBytes(client)
  return id && sequence ? { client: id, sequence, seen: seen ?? 0, isRetry: retry ?? false } : null
}
