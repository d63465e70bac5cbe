/**
 * Corrects the TTLs in the reply to a transaction. Apply must be deterministic, so it can only subtract the logged time
 * from the stored deadline, whereas keys expire by monotonic time and the voters' clocks. Ordinary gets report those.
 */
import { type Timers } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Deadline, Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { keyBytes } from '@base-kv/storage'
import { KvQuery } from '../kv-commands.ts'
import { branchOf, decodeTxn, writtenKeys } from './txn.ts'

/** The transaction has committed, so its reply waits no longer than this, or half the caller's remaining time. */
const WAIT_MAX_MS = 1_000

interface Reading {
  /** 0 if the key is absent. */
  readonly revision: number
  readonly end: Deadline
}

/**
 * Call it just before `request`, a valid Txn, is executed.
 * @returns the callback to execute it with
 */
export function correctingTtls(
  gateway: Gateway,
  timers: Timers,
  request: Omit<GatewayRequest, 'key'>,
  reply: GatewayReply,
): GatewayReply {
  const { txn } = decodeTxn(request.kind, request.body)
  if (txn.gets.length === 0) return reply
  const readAll = (keys: readonly string[], consistency: v1.Consistency) =>
    new Map([...new Set(keys)].map((key) => [key, read(gateway, request, key, consistency)]))
  // An overwritten key cannot be read afterwards. Only a stale read runs ahead of the transaction without delaying it.
  const mayWrite = new Set(writtenKeys(txn))
  const before = readAll(
    txn.gets.filter((key) => mayWrite.has(key)),
    v1.Consistency.STALE,
  )

  return (error, response, position) => {
    const result = !error && response && v1.TxnReply.decode(response)
    const expiring = result ? txn.gets.filter((_, index) => result.gets[index]?.ttlMs != null) : []
    if (!result || expiring.length === 0) return reply(error, response, position)
    const written = new Set(branchOf(txn, result.succeeded).map(({ key }) => key))
    const after = readAll(
      expiring.filter((key) => !written.has(key)),
      v1.Consistency.LINEARIZABLE,
    )
    const timeout = Promise.withResolvers<null>()
    const waitMs = Math.min(WAIT_MAX_MS, (request.deadline?.remainingMs() ?? Number.POSITIVE_INFINITY) / 2)
    const cancel = timers.after(Math.max(0, waitMs), () => timeout.resolve(null))
    const corrections = txn.gets.map(async (key, index) => {
      const get = result.gets[index]
      if (get?.ttlMs == null) return
      const reading = await Promise.race([after.get(key) ?? before.get(key), timeout.promise])
      const hasEnded = reading?.revision === 0 && after.has(key)
      if (reading && (hasEnded || reading.revision === get.revision))
        get.ttlMs = Math.max(0, Math.round(reading.end.remainingMs()))
    })
    void Promise.all(corrections).then(() => {
      cancel()
      reply(null, v1.TxnReply.encode(result).finish(), position)
    })
  }
}

/** Resolves with null if the get fails. */
function read(
  gateway: Gateway,
  { store, deadline = null }: Omit<GatewayRequest, 'key'>,
  name: string,
  consistency: v1.Consistency,
): Promise<Reading | null> {
  const key = keyBytes(name)
  const body = v1.GetRequest.encode({ key, consistency, metadata: true }).finish()
  const query = { store, key, write: false, kind: KvQuery.get, consistency, body, deadline }
  return new Promise((resolve) =>
    gateway.execute({ ...query, maxWaitMs: WAIT_MAX_MS, isInternal: true }, (_, response) => {
      if (!response) return resolve(null)
      const { revision, ttlMs } = v1.GetReply.decode(response)
      resolve({ revision: revision ?? 0, end: gateway.deadlineIn(ttlMs ?? 0) })
    }),
  )
}
