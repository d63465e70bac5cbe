/** The gRPC service basekv.v1.KV. Any node accepts any request, and the gateway routes it to the leader. */
import { type Clock, KvError, limits, type Timers, toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BidiStream, CallContext, ServiceTable } from '@base-kv/rpc'
import { type ClientId, clientIdFromHex, type RequestId } from '@base-kv/range'
import {
  Answers,
  type Deadline,
  type Gateway,
  type GatewayReply,
  type GatewayRequest,
  AdmissionControl,
} from '@base-kv/server'
import { executeWrite, routeWrite, writeCalls, writeOf } from './client-writes.ts'
import { dataCalls } from './data-calls.ts'
import { EMPTY, firstKey, KV_STORE, KvCommand, KvQuery, refuseUnlessKvStore, tryDecode } from './kv-commands.ts'
import { firstOfScan } from './kv-reads.ts'
import { awaitLockHandler } from './locks/await-lock.ts'
import { refuseOtherService } from './refuse-other-service.ts'
import { hasOnlyKey, readPipelineFrame, refuseLongFrame } from './request-readers.ts'
import { Scans } from './scans.ts'
import { readSnapshotPage, snapshotCalls } from './snapshots/snapshot-calls.ts'
import type { Snapshots } from './snapshots/snapshots.ts'
import { watchHandler } from './watch/watch-service.ts'
import type { WatchStats } from './watch/watch-stats.ts'

/** Higher command kinds are reserved for range management. */
const SERVICE_KIND_MAX = 127

export function kvService(
  gateway: Gateway,
  { clock, timers }: { readonly clock: Clock; readonly timers: Timers },
  watches?: WatchStats,
  snapshots?: Snapshots,
): ServiceTable {
  const scans = new Scans(gateway)
  const ofSnapshots = snapshots && snapshotCalls(snapshots, scans)
  const admission = new AdmissionControl(limits.clientOperationsMax)
  return {
    unary: {
      ...writeCalls({ gateway, timers }),
      // Its Remove and DeleteRange replace those that stop at the end of a range or page.
      ...dataCalls(gateway),
      ...ofSnapshots?.unary,
      '/basekv.v1.KV/Get': (body, call, reply) => {
        const request = refuseOtherService(call.storeName()) ?? getRequest(call.storeName(), body, call)
        if (request instanceof KvError) reply(request)
        else gateway.execute(request, (error, response) => reply(error ?? refuseUnread(call, response), response))
      },
    },
    serverStream: {
      '/basekv.v1.KV/Watch': watchHandler(gateway, clock, timers, watches),
      '/basekv.v1.KV/AwaitLock': awaitLockHandler(gateway, timers, KvQuery.lockQueue),
      '/basekv.v1.KV/AwaitTurn': awaitLockHandler(gateway, timers, KvQuery.turnQueue),
      '/basekv.v1.KV/Scan': async (body, call, stream) => {
        const request = refuseOtherService(call.storeName()) ?? tryDecode(() => v1.ScanRequest.decode(body))
        if (request instanceof KvError) stream.fail(request)
        else await scans.serve(request, scans.plainPages(request, call), call, stream)
      },
      ...ofSnapshots?.serverStream,
    },
    bidi: {
      '/basekv.v1.KV/Pipeline': (call, stream) => pipeline(gateway, { call, stream, admission, timers, snapshots }),
    },
  }
}

function getRequest(store: string, body: Uint8Array, deadline: Deadline | null): GatewayRequest | KvError {
  const key = firstKey(body)
  if (key instanceof KvError) return key
  const decoded = hasOnlyKey(body) ? null : tryDecode(() => v1.GetRequest.decode(body))
  if (decoded instanceof KvError) return decoded
  return { store, key, write: false, kind: KvQuery.get, consistency: decoded?.consistency ?? 0, body, deadline }
}

interface PipelineCall {
  readonly call: CallContext
  readonly stream: BidiStream
  readonly admission: AdmissionControl
  readonly timers: Timers
  readonly snapshots: Snapshots | undefined
}

function pipeline(gateway: Gateway, { call, stream, admission, timers, snapshots }: PipelineCall): void {
  const deps = { gateway, timers }
  const store = call.storeName()
  const hex = call.get('client_id')
  const client = hex === undefined ? null : clientIdFromHex(hex)
  if (hex !== undefined && client === null) {
    stream.fail(new KvError('BadRequest', 'the client id is not 16 bytes in hexadecimal'))
    return
  }
  const encode = (results: v1.PipelineResult.$Properties[]) => v1.PipelineReply.encode({ results }).finish()
  const answers = new Answers<v1.PipelineResult.$Properties>(stream, encode, admission)
  const consumer = answers.consumer(call)
  call.onCancel(() => answers.gone())
  const fail = (id: number, error: KvError, position: number | null = null) => {
    const { message, hint, reason = null } = error
    answers.answer({ id, code: replyCode(error), message, hint, reason, position }, message.length + hint.length)
  }
  const replyTo =
    (id: number, isWrite: boolean): GatewayReply =>
    (failure, reply, position) => {
      const error = failure ?? (isWrite ? null : (answers.refusal() ?? refuseUnread(call, reply)))
      if (error) fail(id, error, position)
      else answers.answer({ id, reply: reply ?? null, position: position ?? null }, reply?.length ?? 0)
    }
  stream.onMessage = (bytes) => {
    const request = tryDecode(() => refuseLongFrame(bytes) ?? readPipelineFrame(bytes))
    if (request instanceof KvError) {
      answers.gone()
      stream.fail(request)
      return
    }
    for (const op of request.ops ?? []) {
      const id = op.id ?? 0
      if (!answers.begin()) {
        fail(id, tooMany())
        continue
      }
      const requestId = requestIdOf(client, op)
      if (op.readSnapshot && snapshots) {
        const reply = replyTo(id, false)
        const refusal = call.permit?.checkOperation?.(op) ?? refuseUnlessKvStore(store)
        if (refusal) reply(refusal)
        else
          readSnapshotPage(snapshots, op.readSnapshot, consumer).then(
            (page) => reply(null, page),
            (thrown: unknown) => reply(toKvError(thrown)),
          )
        continue
      }
      const deadline = op.timeoutMs ? gateway.deadlineIn(op.timeoutMs) : null
      const context = { store, requestId, deadline }
      const write = writeOf(op)
      const resolved =
        call.permit?.checkOperation?.(op) ??
        (write ? routeWrite(write, context, op[write.request.operation] ?? EMPTY) : gatewayRequest(context, op))
      if (resolved instanceof KvError) {
        fail(id, resolved)
        continue
      }
      if (resolved.write && op.retry && requestId === null) {
        fail(id, cannotDeduplicate())
        continue
      }
      const paced = resolved.write ? resolved : { ...resolved, consumer }
      const answer = replyTo(id, resolved.write)
      if (write) executeWrite(write, resolved, answer, deps)
      else gateway.execute(paced, answer)
    }
  }
}

const cannotDeduplicate = () =>
  new KvError(
    'BadRequest',
    'a retry needs a client ID and a sequence number; the first attempt may have been applied',
    {
      hint: 'send the metadata client-id: a proxy may drop client_id',
    },
  )

const tooMany = () =>
  new KvError('TryLater', `${limits.pipelineInFlightMax} operations are already in flight on this stream`, {
    hint: 'wait for some to complete before sending more',
  })

const refuseUnread = (call: CallContext, answer: Uint8Array | undefined): KvError | null =>
  answer === undefined || call.hasRoomFor(answer.length)
    ? null
    : new KvError('TryLater', 'this node has too many unread responses', {
        hint: 'read pending responses first, or reduce concurrency',
      })

/** Returns the write's request ID, or null if it has none and cannot be deduplicated. */
function requestIdOf(
  client: ClientId | null,
  { sequence, seen, retry }: v1.RawPipelineOp.$Properties,
): RequestId | null {
  if (client === null || !sequence) return null
  return { client, sequence, seen: seen ?? 0, isRetry: retry ?? false }
}

/** Context of a pipeline operation. */
interface OperationContext {
  readonly store: string
  readonly requestId: RequestId | null
  readonly deadline: Deadline | null
}

function gatewayRequest(context: OperationContext, op: v1.RawPipelineOp.$Properties): GatewayRequest | KvError {
  if (op.call) return callRequest(context, op.call)
  const refusal = refuseOtherService(context.store)
  if (refusal) return refusal
  if (op.get) return getRequest(context.store, op.get, context.deadline)
  if (op.scan) {
    const { store, deadline } = context
    const body = op.scan
    const request = tryDecode(() => v1.ScanRequest.decode(body))
    if (request instanceof KvError) return request
    const key = firstOfScan({ start: request.start ?? null, end: request.end ?? null }, request.reverse)
    return { store, key, write: false, kind: KvQuery.scan, consistency: request.consistency, body, deadline }
  }
  return new KvError('BadRequest', 'an operation of the pipeline is empty', { reason: 'unknownOperation' })
}

/** Wraps a service-specific call. The service's coprocessor validates the body. */
function callRequest({ store, requestId, deadline }: OperationContext, bytes: Uint8Array): GatewayRequest | KvError {
  const call = tryDecode(() => v1.CallRequest.decode(bytes))
  if (call instanceof KvError) return call
  const { key, kind, write, consistency, body } = call
  // The other kinds of kv.store are internal, or have pipeline operations that validate them.
  const kindMax = store !== KV_STORE ? SERVICE_KIND_MAX : write ? KvCommand.batch : KvQuery.scan
  if (kind >= 1 && kind <= kindMax) {
    return { store, key, write, kind, consistency, body, requestId: write ? requestId : null, deadline }
  }
  return new KvError('BadRequest', `invalid call kind ${kind}`, {
    hint: `use a kind from 1 to ${kindMax}`,
  })
}

/** Maps an error to a pipeline reply code, distinguishing rejections from unknown outcomes. */
function replyCode(thrown: KvError): v1.ReplyCode {
  const error = toKvError(thrown)
  switch (error.code) {
    case 'BadVersion':
      return v1.ReplyCode.BAD_VERSION
    case 'TryLater':
    case 'Unreachable':
      return v1.ReplyCode.TRY_LATER
    case 'BadRequest':
      return v1.ReplyCode.BAD_REQUEST
    case 'NoSpace':
      return v1.ReplyCode.NO_SPACE
    case 'Unimplemented':
      return v1.ReplyCode.UNIMPLEMENTED
    case 'LeaseEnded':
      return v1.ReplyCode.LEASE_ENDED
    case 'HistoryLost':
      return v1.ReplyCode.HISTORY_LOST
    case 'Corrupt':
      return v1.ReplyCode.CORRUPT
    case 'PermissionDenied':
      return v1.ReplyCode.PERMISSION_DENIED
    default:
      return error.applied === 'unknown' ? v1.ReplyCode.OUTCOME_UNKNOWN : v1.ReplyCode.INTERNAL_ERROR
  }
}
