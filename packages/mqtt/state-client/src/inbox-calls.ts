/**
 * The per-client operations of inbox.store, shared by the library, gRPC service and coprocessor. Their numbers are part
 * of the log format.
 */
import { v1 } from '@base-kv/protocol'
import type { Codec } from './state-caller.ts'

/** Fields common to all per-client requests. */
export interface OfClient {
  tenant?: string | null
  client?: string | null
  nowMs?: number | null
  consistency?: v1.Consistency | null
}

export interface InboxCall<Request extends OfClient = OfClient, Decoded extends Request = Request, Reply = object> {
  readonly kind: number
  readonly write: boolean
  readonly request: Codec<Request, Decoded>
  readonly reply: Codec<Reply>
}

const command = <Request extends OfClient, Decoded extends Request, Reply>(
  kind: number,
  request: Codec<Request, Decoded>,
  reply: Codec<Reply>,
): InboxCall<Request, Decoded, Reply> => ({ kind, write: true, request, reply })

const query = <Request extends OfClient, Decoded extends Request, Reply>(
  kind: number,
  request: Codec<Request, Decoded>,
  reply: Codec<Reply>,
): InboxCall<Request, Decoded, Reply> => ({ kind, write: false, request, reply })

export const inboxCalls = {
  attach: command(1, v1.AttachRequest, v1.SessionReply),
  detach: command(2, v1.DetachRequest, v1.SessionReply),
  delete: command(3, v1.DeleteSessionRequest, v1.SessionReply),
  subscribe: command(4, v1.SubscribeRequest, v1.SubscribeReply),
  unsubscribe: command(5, v1.UnsubscribeRequest, v1.SubscribeReply),
  update: command(7, v1.UpdateMessageRequest, v1.MessageReply),
  acknowledge: command(8, v1.AcknowledgeRequest, v1.MessageReply),
  /** One bounded step of a commit. */
  commit: command(9, v1.CommitRequest, v1.CommitReply),
  putIncoming: command(10, v1.IncomingRequest, v1.IncomingReply),
  deleteIncoming: command(11, v1.IncomingRequest, v1.IncomingReply),
  putWill: command(12, v1.PutWillRequest, v1.SessionReply),
  takeWill: command(13, v1.TakeWillRequest, v1.WillReply),
  fetch: query(1, v1.FetchRequest, v1.FetchReply),
  getIncoming: query(2, v1.IncomingRequest, v1.IncomingReply),
  getWill: query(3, v1.TakeWillRequest, v1.WillReply),
  getSession: query(5, v1.GetSessionRequest, v1.GetSessionReply),
} as const

/** Batched per-client commands. They have no gRPC method of their own. */
export const deliveryCalls = {
  deliver: command(17, v1.DeliverRequest, v1.DeliverReply),
  receive: command(18, v1.ReceiveRequest, v1.ReceiveReply),
} as const

/** Queued messages get packet identifiers up to this one, unless it is taken. Brokers use the rest. */
export const QUEUED_ID_MAX = 32_767

/** The packet identifier of a queued message, unless an earlier message still has it. */
export const usualIdOf = (sequence: number): number => (sequence % QUEUED_ID_MAX) + 1

/** Multi-client and internal commands. */
export const InboxCommand = { insert: 6, clear: 14, expire: 15, insertOnce: 16 } as const
/** Queries about all clients of a tenant. */
export const InboxQuery = { listWills: 4, listSessions: 6 } as const
