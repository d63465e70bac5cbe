/** The command that writes one retained message and reports the previous write to its broker. */
import { type Clock, contains, KvError, sharedTimes } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import { callerBehindMs, moveExpiry, outsideRange, readMessage } from '@base-kv/service-common'
import { checkTenant, checkTopic, entityKey, pathOf, type PathText, type TopicLimits } from '@base-kv/topics'

// These three decide results and stored bytes, so they are part of the log format.
const VERSIONS_PER_MS = 1_000
/** An older write is not reported as the previous one: its delivery has ended or stalled. */
const RECENT_MS = 5_000
const TOMBSTONE_MS = sharedTimes.retainedTombstoneMs

const WRITER_BYTES_MAX = 64

/** The in-memory indexes of the topics that have a message. */
export interface TopicIndex {
  added(tenant: string, path: PathText): void
  removed(tenant: string, path: PathText): void
}

export function checkReplace(body: Uint8Array, limits: TopicLimits): KvError | null {
  const request = readMessage(v1.ReplaceRetainedRequest, body)
  if (request instanceof KvError) return request
  const writerBytes = Buffer.byteLength(request.ticket?.writer ?? '')
  if (writerBytes > WRITER_BYTES_MAX)
    return new KvError('BadRequest', `the writer has ${writerBytes} bytes, the limit is ${WRITER_BYTES_MAX}`)
  return checkTenant(request.tenant) ?? checkTopic(request.message?.topic ?? '', limits)
}

/** Converts the request's times to the leader's clock. */
export function completeReplace(body: Uint8Array, clock: Clock): Uint8Array {
  const request = v1.ReplaceRetainedRequest.decode(body)
  moveExpiry(request.message ? [request.message] : [], callerBehindMs(request.nowMs, clock))
  request.nowMs = clock.wallMs()
  return v1.ReplaceRetainedRequest.encode(request).finish()
}

export function replace(
  { tenant, message, ticket = null, nowMs }: v1.ReplaceRetainedRequest,
  state: RangeWriter,
  index: TopicIndex,
): Uint8Array | KvError {
  const path = pathOf(message?.topic ?? '')
  const key = entityKey(tenant, path)
  if (!contains(state.boundary, key)) return outsideRange()
  const stored = v1.StoredRetained.decode(state.get(key) ?? new Uint8Array(0))
  const version = Math.max(stored.version + 1, nowMs * VERSIONS_PER_MS)
  const contents = message?.packet?.length
    ? { packet: message.packet, expiresMs: message.expiresMs ?? 0 }
    : { expiresMs: nowMs + TOMBSTONE_MS }
  state.put(key, v1.StoredRetained.encode({ ...contents, version, ticket }).finish())
  if (contents.packet) index.added(tenant, path)
  const isRecent = stored.version > (nowMs - RECENT_MS) * VERSIONS_PER_MS
  return v1.ReplaceRetainedReply.encode({ version, previous: isRecent ? (stored.ticket ?? null) : null }).finish()
}
