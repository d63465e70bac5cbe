/** GET, PUT and DELETE of one key, with its revision as the entity tag. */
import { Type } from '@sinclair/typebox'
import { KvError, toKvError } from '@base-kv/base'
import {
  type SnapshotClient,
  type DeleteResult,
  type KeyAt,
  type KeyWriter,
  showText,
  snapshotCalls,
  type TxnCheck,
  type TxnWrite,
} from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { HttpError } from '../problem.ts'
import { integer, named, record } from '../schema.ts'
import { deletePrefix } from './delete-prefix.ts'
import { IDEMPOTENCY_HEADER } from './idempotency-key.ts'
import { type KeyRequest, keyRoute } from './key-route.ts'
import { badRequest, KEY_PATH } from './parameters.ts'
import { snapshotOf } from './snapshot-routes.ts'

export const BYTES_TYPE = 'application/octet-stream'
export const bytesSchema = Type.Unsafe({ type: 'string', format: 'binary' })

const CONDITIONS = {
  'if-match': 'Only if the key has this ETag; `*`: only if it exists. Otherwise the status is 412.',
  'if-none-match':
    'Only if the key does not have this ETag; `*`: only if it is absent. Otherwise the status is 412, or 304 for a GET.',
}

export const valueRoutes = [
  keyRoute({
    method: 'GET',
    path: KEY_PATH,
    operationId: 'getKey',
    about: 'Get the value of a key. The ETag is its revision, and base-kv-ttl-ms the time that it has left.',
    parameters: ['key', 'consistency', 'snapshot'],
    headers: CONDITIONS,
    answers: bytesSchema,
    type: BYTES_TYPE,
    async handle({ parameters, headers, reply, authorize, valueSizes }) {
      const { key, consistency } = parameters
      const snapshot = snapshotOf(parameters)
      const entry = await valueSizes.read(key, (traffic) => {
        const client = authorize((user) => user.hasKey('read', DEFAULT_STORE, key), traffic)
        return snapshot ? snapshotCalls(client).get(snapshot, key, true) : client.getEntry(key, { consistency })
      })
      if (!entry)
        throw new HttpError(404, 'NotFound', `key "${showText(key.subarray(0, 256))}" not found`, {
          hint: 'GET /kv lists the keys; for one that is listed as hex:…, use /kv/?key=hex:…',
        })
      const { value, revision, ttlMs } = entry
      if (revision !== undefined) reply.header('etag', `"${revision}"`)
      if (ttlMs !== undefined) reply.header('base-kv-ttl-ms', ttlMs)
      const lists = (header: string): boolean =>
        header
          .split(',')
          .map(parseTag)
          .some((tag) => tag === '*' || tag === revision)
      if (headers['if-match'] !== undefined && !lists(headers['if-match'])) throw conditionFailed()
      if (headers['if-none-match'] !== undefined && lists(headers['if-none-match'])) return void reply.status(304)
      reply.header('content-disposition', 'attachment')
      return Buffer.from(value.buffer, value.byteOffset, value.length)
    },
  }),

  keyRoute({
    method: 'PUT',
    path: KEY_PATH,
    operationId: 'putKey',
    about: 'Store the body as the value of a key, and without `keep_ttl` replace its TTL or lease.',
    parameters: ['key', 'ttl', 'ttl_ms', 'keep_ttl', 'lease', 'lease_revision'],
    headers: { ...CONDITIONS, ...IDEMPOTENCY_HEADER },
    body: 'bytes',
    answers: named('PutResult', record({ revision: integer('Also in the ETag') })),
    async handle(request) {
      const { parameters, body: value, reply, idempotent } = request
      const { key } = parameters
      const leaseKey = parameters.bytes('lease')
      const [ttlMs, other] = [parameters.durationMs('ttl'), parameters.integer('ttl_ms')].filter(
        (ms) => ms !== undefined,
      )
      if (other !== undefined) throw badRequest('both ttl and ttl_ms are given', 'send one of them')
      const leaseRevision = parameters.integer('lease_revision')
      if (!leaseKey && leaseRevision !== undefined)
        throw badRequest('lease_revision needs lease', 'name the key of the lease')
      const keepTtl = parameters.flag('keep_ttl')
      const checks = checksOf(key, request)
      const client = request.authorize(
        (user) =>
          user.hasKey('write', DEFAULT_STORE, key) && (!leaseKey || user.hasKey('read', DEFAULT_STORE, leaseKey)),
      )
      const lease = leaseKey && (await atRevision(client, leaseKey, leaseRevision, Boolean(idempotent)))
      try {
        const revision = await write(idempotent ?? client, checks, { put: { key, value, ttlMs, lease, keepTtl } })
        reply.header('etag', `"${revision}"`)
        return { revision }
      } catch (thrown) {
        throw lease?.revision === NO_REVISION && toKvError(thrown).code === 'LeaseEnded' ? noTtl() : thrown
      }
    },
  }),

  keyRoute({
    method: 'DELETE',
    path: KEY_PATH,
    operationId: 'deleteKey',
    about:
      'Delete a key. Succeeds even if it does not exist; without a condition, base-kv-found says whether it did. With `recurse`, delete a prefix and count its keys.',
    parameters: ['key', 'recurse', 'all'],
    headers: { ...CONDITIONS, ...IDEMPOTENCY_HEADER },
    answers: named('DeleteResult', record({ deleted: integer('The number of keys that `recurse` deleted') })),
    mayBeEmpty: true,
    async handle(request) {
      if (request.parameters.flag('recurse')) return deletePrefix(request)
      if (request.parameters.flag('all'))
        throw badRequest('all needs recurse', 'use /kv/?recurse&all to delete every key')
      const { key } = request.parameters
      const checks = checksOf(key, request)
      const client = request.authorize((user) => user.hasKey('write', DEFAULT_STORE, key))
      const writer = request.idempotent ?? client
      if (checks.length > 0) return void (await write(writer, checks, { delete: { key } }))
      // The copy lacks the property below feature level 6.
      const { found }: Partial<DeleteResult> = { ...(await writer.delete(key)) }
      if (found !== undefined) request.reply.header('base-kv-found', String(found))
      return undefined
    },
  }),
]

/** No key has this revision. */
const NO_REVISION = Number.MAX_SAFE_INTEGER

/**
 * @param mayBeRepeat the write must be sent even if the key has gone, because a repeat gets the first response
 * @throws KvError LeaseEnded if no revision is given and the key has no TTL
 */
export async function atRevision(
  client: SnapshotClient,
  key: Uint8Array,
  revision: number | undefined,
  mayBeRepeat: boolean,
): Promise<KeyAt> {
  if (revision !== undefined) return { key, revision }
  const entry = await client.getEntry(key).catch((thrown: unknown) => Promise.reject(asRead(thrown)))
  if (entry?.ttlMs !== undefined) return entry
  if (mayBeRepeat) return { key, revision: NO_REVISION }
  throw noTtl()
}

export const noTtl = (): KvError =>
  new KvError('LeaseEnded', 'the key with the TTL is absent, has changed or has no TTL', {
    hint: 'write it again with a TTL',
  })

/** A read that got no answer has applied nothing. */
export function asRead(thrown: unknown): KvError {
  const error = toKvError(thrown)
  if (error.code !== 'DeadlineExceeded' && error.code !== 'OutcomeUnknown') return error
  return new KvError('TryLater', error.message, { hint: 'see `base-kv status`, then retry', cause: error })
}

async function write(writer: KeyWriter, checks: TxnCheck[], op: TxnWrite): Promise<number> {
  const { succeeded, revision } = await writer.txn({ checks, writes: [op] })
  if (!succeeded) throw conditionFailed()
  return revision
}

function checksOf(key: Uint8Array, { headers }: KeyRequest<unknown>): TxnCheck[] {
  return (['if-match', 'if-none-match'] as const).flatMap((name): TxnCheck[] => {
    const header = headers[name]
    if (header === undefined) return []
    const tag = parseTag(header)
    if (tag === null) throw badRequest(`${name} must be * or one ETag`, 'copy the ETag of a GET, such as "42"')
    const isEqual = (name === 'if-match') === (tag !== '*')
    return [{ key, relation: isEqual ? '=' : '!=', revision: tag === '*' ? 0 : tag }]
  })
}

/**
 * The quotes are optional, because shells remove them. A proxy that compresses marks the tag as weak, but it still names
 * exactly one revision. No key has the tag 0.
 */
function parseTag(text: string): number | '*' | null {
  const [, , digits] = /^\s*(?:W\/)?("?)([1-9]\d{0,15})\1\s*$/.exec(text) ?? []
  return digits ? Number(digits) : text.trim() === '*' ? '*' : null
}

const conditionFailed = (): KvError =>
  new HttpError(412, 'BadVersion', 'the condition on the revision of the key does not hold', {
    hint: 'GET the key for its ETag',
  })
