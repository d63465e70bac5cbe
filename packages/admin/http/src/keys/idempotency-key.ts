/** Derives what identifies a write from its `Idempotency-Key` header. */
import type { FastifyRequest } from 'fastify'
import { deriveWriteId, type WriteId } from '@base-kv/rpc'
import type { RouteGuard } from '../route-guard.ts'
import type { Parameters } from './parameters.ts'

export const IDEMPOTENCY_HEADER = {
  'idempotency-key':
    'A unique text. A repeat of the request with the same one is applied once, and gets the first response.',
}

/**
 * @param body bytes, or parsed JSON
 * @returns undefined without the header
 * @throws KvError
 */
export function writeIdOf(
  request: FastifyRequest,
  parameters: Parameters,
  body: unknown,
  guard: RouteGuard,
): WriteId | undefined {
  const { method, headers } = request
  const key = headers['idempotency-key']
  if (key === undefined) return undefined
  return deriveWriteId({
    key: String(key),
    owner: guard.ownerOf(request),
    head: [method, parameters.canonical(), headers['if-match'], headers['if-none-match']],
    body: Buffer.isBuffer(body) ? body : JSON.stringify(body, sortFields),
  })
}

const sortFields = (_name: string, value: unknown): unknown =>
  typeof value === 'object' && value !== null && !Array.isArray(value)
    ? Object.fromEntries(Object.entries(value).toSorted(([a], [b]) => (a < b ? -1 : 1)))
    : value
