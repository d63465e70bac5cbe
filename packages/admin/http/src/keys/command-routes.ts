/** Transactions, increments and renewals, as JSON. */
import { type Static, Type } from '@sinclair/typebox'
import { allowsTxn } from '@base-kv/access'
import { limits } from '@base-kv/base'
import type { IncrementOp, SpanCheck, TxnCheck, TxnWrite } from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { flag, integer, listOf, named, orNull, record, requestBody } from '../schema.ts'
import { IDEMPOTENCY_HEADER } from './idempotency-key.ts'
import { intervalOf } from './interval.ts'
import { bytesText, entryJson, entrySchema, fromText } from './key-json.ts'
import { keyRoute } from './key-route.ts'
import { badRequest } from './parameters.ts'
import { atRevision, noTtl } from './value-routes.ts'

const key = bytesText('The key')
const ttlMs = integer('Delete the key after this many milliseconds; at least 1,000')

const delta = integer('The amount to add, as a JSON number; default 1')
const counterTtlMs = integer('The TTL of the key, if this creates it')
/** Other fields are allowed, so that the items of a listing can be passed as they are. */
const listedKey = Type.Object({ key, revision: integer('Its revision') })

const check = named(
  'TxnCheck',
  requestBody(
    {},
    {
      key,
      revision: integer('Compare the revision; an absent key has 0'),
      value: bytesText('Or compare the value'),
      relation: Type.Unsafe<'=' | '!=' | '<' | '>'>({
        type: 'string',
        pattern: '^(!?=|<|>)$',
        description: 'One of = (default), !=, < and >',
      }),
      keys: Type.Array(listedKey, {
        maxItems: limits.txnSpanKeysMax,
        description: 'Instead of a key: all keys of the span',
      }),
      prefix: bytesText('With keys: the prefix of the span'),
      start: bytesText('With keys: the first key of the span'),
      end: bytesText('With keys: the key after the span'),
    },
  ),
)

const write = named(
  'TxnWrite',
  requestBody(
    {},
    {
      put: requestBody(
        { key, value: bytesText('The value') },
        {
          ttlMs,
          lease: requestBody({ key, revision: integer('Its revision') }),
          keepTtl: flag('Keep the TTL or lease of the key, without restarting it'),
        },
      ),
      delete: requestBody({ key }),
      increment: requestBody({ key }, { delta, ttlMs: counterTtlMs }),
    },
  ),
)

const writes = (description: string) => Type.Array(write, { maxItems: limits.batchOpsMax, description })

export const commandRoutes = [
  keyRoute({
    method: 'POST',
    path: '/txn',
    operationId: 'runTransaction',
    about: 'Run a conditional transaction, atomic across ranges. A failed check is not an error.',
    headers: IDEMPOTENCY_HEADER,
    body: named(
      'Transaction',
      requestBody(
        {},
        {
          checks: Type.Array(check, { maxItems: limits.txnReadsMax, description: 'Conditions on keys and spans' }),
          writes: writes('Applied if all checks hold'),
          otherwise: writes('Applied if a check fails'),
          gets: Type.Array(key, { maxItems: limits.txnReadsMax, description: 'Keys to read before the writes' }),
        },
      ),
    ),
    answers: named(
      'TransactionResult',
      record({
        succeeded: flag('Whether all checks held'),
        revision: integer('The revision of every key written; 0 if nothing was'),
        entries: listOf(orNull(entrySchema)),
      }),
    ),
    async handle({ body, authorize, idempotent }) {
      const checks = (body.checks ?? []).map(toCheck)
      const then = (body.writes ?? []).map(toWrite)
      const otherwise = (body.otherwise ?? []).map(toWrite)
      const gets = (body.gets ?? []).map(fromText)
      const keys = {
        checks: checks.map(({ keys }) => keys),
        gets,
        writes: [...then, ...otherwise].map(({ keys }) => keys),
      }
      const client = authorize((user) => allowsTxn(user, DEFAULT_STORE, keys))
      const result = await (idempotent ?? client).txn({
        checks: checks.map(({ op }) => op),
        writes: then.map(({ op }) => op),
        otherwise: otherwise.map(({ op }) => op),
        gets,
      })
      return { ...result, entries: result.entries.map((entry) => (entry ? entryJson(entry) : null)) }
    },
  }),

  keyRoute({
    method: 'POST',
    path: '/increment',
    operationId: 'incrementKey',
    about: 'Atomically add to the integer in a key. An absent key counts as 0.',
    headers: IDEMPOTENCY_HEADER,
    body: named('Increment', requestBody({ key }, { delta, ttlMs: counterTtlMs })),
    answers: named('IncrementResult', record({ value: integer('The value after the increment') })),
    async handle({ body, authorize, idempotent }) {
      const name = fromText(body.key)
      const client = authorize((user) => user.hasKey('write', DEFAULT_STORE, name))
      return { value: await (idempotent ?? client).increment(name, body.delta, { ttlMs: body.ttlMs }) }
    },
  }),

  keyRoute({
    method: 'POST',
    path: '/renew',
    operationId: 'renewKey',
    about: 'Restart or change the TTL of a key. The status is 410 if it is absent, has another revision or has no TTL.',
    headers: IDEMPOTENCY_HEADER,
    body: named(
      'Renewal',
      requestBody(
        { key },
        {
          revision: integer('Only if the key still has this revision'),
          ttlMs: integer('The new TTL; default: the present one'),
        },
      ),
    ),
    async handle({ body, authorize, idempotent }) {
      const name = fromText(body.key)
      const client = authorize((user) => user.hasKey('write', DEFAULT_STORE, name))
      const renewed = await atRevision(client, name, body.revision, Boolean(idempotent))
      if (!(await (idempotent ?? client).renew(renewed, { ttlMs: body.ttlMs }))) throw noTtl()
    },
  }),
]

/**
 * The client library refuses fields that do not belong together.
 * @returns the check, and the keys that it needs grants for
 */
function toCheck({ keys, revision, relation, ...texts }: Static<typeof check>) {
  const bytes: Partial<Record<keyof typeof texts, Uint8Array>> = Object.fromEntries(
    Object.entries(texts).map(([name, text]) => [name, fromText(text)]),
  )
  if (!keys && !bytes.key)
    throw badRequest('a check must have a key, or the keys of a span', 'for example {"prefix":"a/","keys":[]}')
  const listed = keys?.map((one) => ({ key: fromText(one.key), revision: one.revision }))
  const op = { ...bytes, revision, relation, ...(listed && { keys: listed }) } as TxnCheck | SpanCheck
  return { op, keys: keys ? { span: { span: intervalOf(bytes) } } : { key: bytes.key ?? null } }
}

/** @returns the operation, and the keys that it needs grants for */
function toWrite({ put, delete: remove, increment }: Static<typeof write>) {
  const name = (put ?? remove ?? increment)?.key
  if (name === undefined || [put, remove, increment].filter(Boolean).length > 1)
    throw badRequest(
      'a write must have exactly one of put, delete and increment',
      'for example {"put":{"key":"a","value":"1"}}',
    )
  const bytes = fromText(name)
  const lease = put?.lease && { key: fromText(put.lease.key), revision: put.lease.revision }
  const op: TxnWrite | IncrementOp = put
    ? { put: { key: bytes, value: fromText(put.value), ttlMs: put.ttlMs, lease, keepTtl: put.keepTtl } }
    : increment
      ? { increment: { ...increment, key: bytes } }
      : { delete: { key: bytes } }
  return { op, keys: { key: bytes, lease: lease ?? null } }
}
