/**
 * Deletes one page of a span. The leader lists the page's keys without their values, and the replicas delete them without
 * reading them. Listing them at apply time instead would make every later entry of the range wait for a scan.
 */
import { KvError, limits, toKvError, unknownKind } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RangeReader } from '@base-kv/range'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { Caller } from '../caller.ts'
import { checkKey, EMPTY, KV_STORE, KvCommand, KvQuery, outside, overLimit } from '../kv-commands.ts'
import { LastDecoded } from '../last-decoded.ts'
import { preferringRecorded } from '../recorded-reply.ts'
import { END, holds, overlaps, type Span, successor, toBoundary, toKey, toSpan } from '../spans.ts'
import type { Feeds } from '../watch/feeds.ts'
import { type Applying, type Command, FROM_NODE, NO_KEYS, refuseWrite } from './command.ts'

/** The feature level that has this command. */
const LEVEL = 6
/** Storage bounds the values that each read passes, so this bounds the time that a page of large values takes. */
const READS_MAX = 4
/** A watched key is read and recorded, so a full page of them would hold up the range's other writes. */
const WATCHED_KEYS_MAX = 512

const pages = new LastDecoded((body) => v1.KeyPage.decode(body))
const keysOf = (body: Uint8Array): string[] => pages.decode(body).keys.map(toKey)

export const deleteRangeCommand: Command = {
  ...FROM_NODE,
  kind: KvCommand.deleteRange,
  request: {
    operation: 'deleteRange',
    routingKey(body) {
      const request = v1.DeleteRangeRequest.decode(body)
      return refuseEveryKey(request) ?? request.start ?? EMPTY
    },
    execute: (request, reply, { gateway }) => deletePage(gateway, request, preferringRecorded(gateway, request, reply)),
  },
  traits: [],
  check(body) {
    const { keys } = pages.decode(body)
    let error = overLimit('the page', keys.length, 'keys', limits.batchOpsMax)
    for (const key of keys) error ??= checkKey(key)
    return error
  },
  // It stops at any later key that is locked.
  claim(body) {
    const [first] = pages.decode(body).keys
    return first ? { writes: [toKey(first)], reads: NO_KEYS } : null
  },
  writes: (body) => keysOf(body).map((key) => ({ key, value: null })),
  deletedKeys: keysOf,
  deletesUnread: true,
  apply: deleteKeys,
}

export function refuseEveryKey(request: v1.DeleteRangeRequest): KvError | null {
  const { start, end } = toSpan(request)
  if (start !== '' || end !== END || request.all) return null
  return new KvError('BadRequest', 'the span covers every key', { hint: 'set `all` to delete everything' })
}

/**
 * Runs on the node that received the request, whose body is a DeleteRangeRequest. The response is a DeletedPage. An error has the
 * reason `unknownKind` if the range is below the command's level.
 */
export function deletePage(gateway: Gateway, request: GatewayRequest, reply: GatewayReply): void {
  const write = (body: Uint8Array): void => {
    const { keys, next = null } = pages.decode(body)
    // Only the log knows whether an earlier attempt has deleted this page, and what it answered.
    if (keys.length > 0 || request.requestId?.isRetry) gateway.execute({ ...request, body }, reply)
    else reply(null, v1.DeletedPage.encode({ next }).finish())
  }
  new Caller(gateway, request.store, request.deadline)
    .read(request.key, KvQuery.keyPage, request.body)
    .then(write)
    .catch((thrown: unknown) => reply(toKvError(thrown)))
}

/**
 * Answers `KvQuery.keyPage` with the body of the command.
 * @throws KvError
 */
export async function listKeyPage(asked: Span, state: RangeReader, feeds: Feeds): Promise<Uint8Array> {
  if (state.level < LEVEL) throw unknownKind(KV_STORE, 'query', KvQuery.keyPage)
  const range = toSpan(state.boundary)
  if (!holds(range, asked.start)) throw outside()
  let keys: Uint8Array[] = []
  const answer = (next: string): Uint8Array =>
    v1.KeyPage.encode({ keys, next: next < asked.end ? keyBytes(next) : null }).finish()
  if (asked.start >= asked.end) return answer(END)
  await using view = state.readView(toBoundary(asked))
  await using iterator = view.scan('user', { ...toBoundary(asked), keysOnly: true })
  const isWatched = feeds.all.some(({ watched }) => overlaps(watched, asked))
  const keysMax = Math.min(limits.scanPageKeysMax, isWatched ? WATCHED_KEYS_MAX : limits.batchOpsMax)
  for (let reads = 0, bytes = 0; reads < READS_MAX && keys.length < keysMax && bytes < limits.scanPageBytes; reads++) {
    const pairs = await iterator.next({ pairs: keysMax - keys.length })
    // The deletion ends here, so that it does not follow a writer that keeps appending keys.
    if (pairs.length === 0) return answer(range.end)
    keys = keys.concat(pairs.map(([key]) => key))
    for (const [key] of pairs) bytes += key.length
  }
  return answer(successor(toKey(keys.at(-1))))
}

function deleteKeys(body: Uint8Array, range: Applying): Uint8Array | KvError {
  const { state, pairs, span } = range
  const keys = keysOf(body)
  const [first] = keys
  // A locked first key is awaited. One that a split has moved must be listed again, because the page is routed by its start.
  const refusal = first !== undefined && holds(span, first) && refuseWrite(range, first)
  if (refusal) return refusal
  const refused = keys.findIndex((key) => refuseWrite(range, key))
  const count = refused < 0 ? keys.length : refused
  if (count > 0) state.deleteUnread(pairs, keys.slice(0, count), state.advance())
  const page = pages.decode(body)
  return v1.DeletedPage.encode({ count, next: page.keys[count] ?? page.next ?? null }).finish()
}
