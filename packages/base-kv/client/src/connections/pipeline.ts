/**
 * One bidirectional stream to one node. Operations submitted in the same event-loop tick share a frame. Under
 * backpressure they stay queued here, where they can still be batched or rerouted.
 */
import { KvError, assert, limits, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ClientBidi } from '@base-kv/rpc'
import type { Operation } from '../routing/operation.ts'

/** Bytes of operations in one frame; a single operation may be larger. */
const frameBytesMax = 1024 * 1024
/** Consecutive single-operation frames after which the caller is assumed to be sequential. */
const LONE_FRAMES = 4

export interface PipelineOwner {
  answered(operation: Operation, result: v1.PipelineResult.$Properties): void
  /** A frame had a successful result that needed a leader. */
  served(): void
  /** A reply frame could not be decoded. */
  garbled(error: KvError): void
}

export class Pipeline {
  readonly #stream: ClientBidi
  readonly #owner: PipelineOwner
  /** Unsent operations in arrival order. Invariant: none is settled. */
  readonly #queue = new Set<Operation>()
  /** Invariant: `inFlight.get(id).pipeline === this` and `wire.id === id`. */
  readonly #inFlight = new Map<number, Operation>()
  /** Attempts that timed out, until they are answered or their operation settles. */
  readonly #overdue = new Map<number, Operation>()
  #nextId = 1
  #takesMore = true
  #flushIsSet = false
  // Length of the current run of single-operation frames.
  #loneFrames = 0
  #isClosed = false

  constructor(stream: ClientBidi, owner: PipelineOwner) {
    this.#stream = stream
    this.#owner = owner
  }

  enqueue(operation: Operation): void {
    assert(!this.#isClosed, 'a closed pipeline takes nothing')
    this.#queue.add(operation)
    operation.queue = this.#queue
    this.#setFlush()
  }

  queues(operation: Operation): boolean {
    return this.#queue.has(operation)
  }

  get isClosed(): boolean {
    return this.#isClosed
  }

  get hasQueued(): boolean {
    return this.#queue.size > 0
  }

  /** Those that are written and not answered, then those that are queued. */
  get operations(): Operation[] {
    return [...this.#inFlight.values(), ...this.#queue]
  }

  /** Called when backpressure on the stream ends. */
  drained(): void {
    this.#takesMore = true
    this.#setFlush()
  }

  received(frame: Uint8Array): void {
    if (this.#isClosed) return
    let results: readonly v1.PipelineResult.$Properties[]
    try {
      results = v1.PipelineReply.decode(frame).results
    } catch (thrown) {
      this.#owner.garbled(new KvError('InternalError', `unreadable frame: ${toKvError(thrown).message}`))
      return
    }
    let hasServed = false
    for (const result of results) {
      const operation = this.#inFlight.get(result.id ?? 0)
      if (operation === undefined) {
        this.#answeredLate(result)
        continue
      }
      hasServed ||= !result.code && !operation.isStale
      this.forget(operation)
      this.#owner.answered(operation, result)
    }
    if (hasServed) this.#owner.served()
    if (this.#queue.size > 0) this.#setFlush()
  }

  /** Only a success counts: after a failure, the retry decides the outcome. */
  #answeredLate(result: v1.PipelineResult.$Properties): void {
    const operation = this.#overdue.get(result.id ?? 0)
    this.#overdue.delete(result.id ?? 0)
    if (operation && (result.code ?? v1.ReplyCode.OK) === v1.ReplyCode.OK) this.#owner.answered(operation, result)
  }

  /** Frees the operation for a retry, but still accepts a late success. On slow disks, the retry would be as late. */
  timedOut(operation: Operation): void {
    const id = operation.wire.id as number
    this.forget(operation)
    this.#overdue.set(id, operation)
    operation.whenSettled(() => this.#overdue.delete(id))
  }

  /** Stops waiting for the operation's reply. */
  forget(operation: Operation): void {
    this.#inFlight.delete(operation.wire.id as number)
    operation.pipeline = undefined
  }

  /**
   * Ends the pipeline, and cancels its stream.
   * @returns what was written and not answered, and what was never written
   */
  close(): { written: Operation[]; unwritten: Operation[] } {
    this.#isClosed = true
    this.#stream.cancel()
    const written = [...this.#inFlight.values()]
    for (const operation of written) this.forget(operation)
    const unwritten = [...this.#queue]
    this.#queue.clear()
    return { written, unwritten }
  }

  #setFlush(): void {
    if (this.#flushIsSet || !this.#takesMore || this.#isClosed) return
    this.#flushIsSet = true
    const flush = (): void => {
      this.#flushIsSet = false
      if (!this.#isClosed) this.#flush()
    }
    // `nextTick` minimizes latency for a sequential caller. `setImmediate` also batches calls made by other I/O
    // callbacks.
    if (this.#loneFrames >= LONE_FRAMES && this.#inFlight.size === 0) process.nextTick(flush)
    else setImmediate(flush)
  }

  #flush(): void {
    while (this.#queue.size > 0 && this.#takesMore && this.#inFlight.size < limits.pipelineInFlightMax) {
      const ops: v1.RawPipelineOp.$Properties[] = []
      let bytes = 0
      for (const operation of this.#queue) {
        if (ops.length > 0 && bytes + operation.bytes > frameBytesMax) break
        if (ops.length >= limits.pipelineFrameOpsMax || this.#inFlight.size >= limits.pipelineInFlightMax) break
        this.#queue.delete(operation)
        bytes += operation.bytes
        ops.push(operation.wire)
        operation.wire.id = this.#freeId()
        operation.pipeline = this
        this.#inFlight.set(operation.wire.id, operation)
      }
      this.#loneFrames = ops.length === 1 ? this.#loneFrames + 1 : 0
      this.#takesMore = this.#stream.write(v1.RawPipelineRequest.encode({ ops }).finish())
    }
  }

  #freeId(): number {
    let id = this.#nextId
    while (this.#inFlight.has(id) || this.#overdue.has(id)) id = nextId(id)
    this.#nextId = nextId(id)
    return id
  }
}

/** Skips 0, which protobuf cannot distinguish from an unset ID. */
const nextId = (id: number): number => (id >= 0xffff_ffff ? 1 : id + 1)
