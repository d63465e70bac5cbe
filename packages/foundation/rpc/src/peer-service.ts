import { KvError, limits, type Log } from '@base-kv/base'
import { capabilities, PACKED_FRAME_TAG, v1 } from '@base-kv/protocol'
import type { PeerHandlers, PeerTiming } from './peer-types.ts'
import {
  controlPath,
  defaultTiming,
  emptyFrame,
  expectedHostMetadata,
  firstFrame,
  helloMetadata,
  helloPath,
  linkIdMetadata,
  probePath,
  pullSnapshotPath,
  raftPath,
} from './peer-wire.ts'
import { SilenceWatch } from './silence-watch.ts'
import type { BidiStream, CallContext, ServiceTable } from './service-table.ts'

export interface PeerServiceOptions {
  readonly log: Log
  readonly timing?: Partial<PeerTiming>
}

/** The open Raft streams, by their link IDs. */
type Callers = Map<string, Caller>

interface Caller {
  readonly from: v1.HelloRequest
  control: BidiStream | null
}

interface StreamDeps {
  readonly handlers: PeerHandlers
  readonly timing: PeerTiming
  readonly log: Log
  readonly callers: Callers
}

/** The server side of peer links. */
export function peerService(handlers: PeerHandlers, options: PeerServiceOptions): ServiceTable {
  const timing = { ...defaultTiming, ...options.timing }
  const deps: StreamDeps = { handlers, timing, log: options.log, callers: new Map() }
  return {
    requestBytesMax: limits.raftFrameBytesMax,
    unary: {
      [helloPath]: (request, _call, reply) => {
        const hello = read(() => v1.HelloRequest.decode(request), 'HelloRequest')
        reply(null, v1.HelloReply.encode({ ...capabilities.hello, ...handlers.hello(hello) }).finish())
      },
      [probePath]: (_request, _call, reply) =>
        reply(null, v1.ProbeReply.encode({ nowMs: Math.floor(Date.now()) }).finish()),
    },
    bidi: {
      [raftPath]: (call, stream) => takeRaftStream(deps, call, stream),
      [controlPath]: (call, stream) => takeControlStream(deps, call, stream),
    },
    serverStream: {
      [pullSnapshotPath]: async (request, call, stream) => {
        const pull = read(() => v1.PullSnapshotRequest.decode(request), 'PullSnapshotRequest')
        for await (const chunk of handlers.snapshot(pull)) {
          if (call.cancelled) return
          if (!stream.write(v1.SnapshotChunk.encode(chunk).finish())) await stream.drained()
          if (call.cancelled) return
        }
        stream.end()
      },
    },
  }
}

function takeRaftStream({ handlers, timing, log, callers }: StreamDeps, call: CallContext, stream: BidiStream): void {
  const bytes = Buffer.from(call.get(helloMetadata) ?? '', 'base64')
  const from = read(() => v1.HelloRequest.decode(bytes), 'HelloRequest')
  const { refused, hostId } = handlers.hello(from)
  if (refused) throw new KvError('BadRequest', refused)
  const expectedHost = Buffer.from(call.get(expectedHostMetadata) ?? '', 'base64').toString()
  if (expectedHost !== hostId) {
    throw new KvError('TryLater', 'the node has restarted since the handshake')
  }

  const watch = new SilenceWatch(timing.silenceMs)
  const caller: Caller = { from, control: null }
  const linkId = call.get(linkIdMetadata) ?? ''
  callers.set(linkId, caller)
  const stop = (): void => {
    clearInterval(timer)
    if (callers.get(linkId) === caller) callers.delete(linkId)
    caller.control?.end()
    caller.control = null
  }
  let receivedBytes = stream.receivedBytes
  const timer = setInterval(() => {
    // On a long link, a large frame can take longer than the timeout.
    if (stream.receivedBytes !== receivedBytes) watch.received()
    receivedBytes = stream.receivedBytes
    if (watch.silent) {
      const error = new KvError('TryLater', `nothing was heard for ${timing.silenceMs} ms`)
      log.info('a peer fell silent', { peer: from.node, address: from.address })
      caller.control?.fail(error)
      stop()
      stream.fail(error)
    } else stream.write(emptyFrame)
  }, timing.heartbeatMs)

  const onClosed = handlers.onStream(from)
  call.onCancel(() => {
    stop()
    onClosed()
  })
  stream.onMessage = (frame) => {
    watch.received()
    receivedBytes = stream.receivedBytes
    deliver(handlers, from, frame)
  }
  stream.onShutdown = () => {
    stop()
    stream.end()
  }
  stream.onEnd = () => {
    stream.onShutdown()
    onClosed()
  }
  // This frame brings the caller's link up.
  stream.write(firstFrame)
}

/** The stream is admitted through the caller's Raft stream, and delivers nothing after that has closed. */
function takeControlStream({ handlers, callers }: StreamDeps, call: CallContext, stream: BidiStream): void {
  const caller = callers.get(call.get(linkIdMetadata) ?? '')
  if (caller === undefined || caller.control !== null) {
    throw new KvError('TryLater', 'no Raft stream of the caller is waiting for a control stream')
  }
  caller.control = stream
  stream.onMessage = (frame) => {
    if (caller.control === stream) deliver(handlers, caller.from, frame)
  }
  stream.onEnd = stream.onShutdown = () => stream.end()
  stream.write(emptyFrame)
}

function deliver(handlers: PeerHandlers, from: v1.HelloRequest, frame: Buffer): void {
  if (frame.length === 0) return
  if (frame[0] === PACKED_FRAME_TAG) return handlers.onPacked(from, frame)
  if (read(() => v1.RaftFrame.decode(frame), 'RaftFrame').isLinkSlow) handlers.onSlowLink(from)
}

function read<T>(decode: () => T, what: string): T {
  try {
    return decode()
  } catch (cause) {
    throw new KvError('BadRequest', `cannot decode ${what}`, { cause })
  }
}
