/** Gives each incoming QoS 2 message a token that stays the same when it is retransmitted. */
import { v1 } from '@base-kv/protocol'
import type { RangeWriter } from '@base-kv/range'
import type { ClientKeys } from './inbox-keys.ts'
import { deleteIncoming } from './packet-commands.ts'
import { defaultsOf, isStale, liveSession } from './session.ts'

const { INBOX_DONE, NO_SESSION, CONFLICT, LIMIT_REACHED } = v1.InboxResult
const EMPTY = new Uint8Array(0)

export function receive(request: v1.ReceiveRequest, keys: ClientKeys, state: RangeWriter): v1.ReceiveReply.$Properties {
  const session = liveSession(keys, state)
  if (session === null) return { result: NO_SESSION }
  if (isStale(session, request.version)) return { result: CONFLICT }
  const contents = keys.contentsOf(session.version.incarnation)
  const stored = v1.StoredReceipts.decode(state.get(contents.receipts) ?? EMPTY)
  const open = new Map(stored.receipts.map((one) => [one.messageId ?? 0, one]))
  const fromLevel1 = new Set(v1.StoredIncoming.decode(state.get(contents.incoming) ?? EMPTY).messageIds)

  for (const messageId of request.release) {
    open.delete(messageId)
    if (fromLevel1.delete(messageId)) deleteIncoming(new v1.IncomingRequest({ messageId }), keys, state)
  }
  for (const messageId of request.published) {
    const receipt = open.get(messageId)
    if (receipt) receipt.published = true
  }

  // Tokens follow the clock so that they still rise after a restore or a recovery has lost writes.
  let lastToken = Math.max(stored.lastToken, request.nowMs * 1_000)
  const receipts: v1.Receipt.$Properties[] = []
  for (const asked of request.accept) {
    const messageId = asked.messageId ?? 0
    const fingerprint = asked.fingerprint ?? 0
    if (fromLevel1.has(messageId)) {
      receipts.push({})
      continue
    }
    let receipt = open.get(messageId)
    if (!receipt && open.size >= defaultsOf(request).incomingMax) break
    // A client that has lost its own state reuses identifiers for other messages.
    if (receipt?.fingerprint !== fingerprint) receipt = { messageId, fingerprint, token: ++lastToken }
    open.set(messageId, receipt)
    receipts.push({ token: receipt.token ?? 0, published: receipt.published ?? false })
  }
  state.put(contents.receipts, v1.StoredReceipts.encode({ receipts: [...open.values()], lastToken }).finish())

  let floor = lastToken + 1
  for (const { token, published } of open.values()) if (!published) floor = Math.min(floor, token ?? 0)
  return { result: receipts.length < request.accept.length ? LIMIT_REACHED : INBOX_DONE, receipts, floor }
}
