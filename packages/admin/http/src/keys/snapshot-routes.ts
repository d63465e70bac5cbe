/** Opens and closes snapshots. `GET /kv` and `GET /kv/KEY` read them. */
import { limits } from '@base-kv/base'
import { snapshotCalls } from '@base-kv/client/internal'
import { DEFAULT_STORE } from '../endpoint.ts'
import { named, record, text } from '../schema.ts'
import { intervalOf } from './interval.ts'
import { keyRoute } from './key-route.ts'
import { badRequest, type Parameters } from './parameters.ts'

export const snapshotRoutes = [
  keyRoute({
    method: 'POST',
    path: '/snapshot',
    operationId: 'openSnapshot',
    about: 'Open a snapshot: the keys of a span at one instant. It ends a minute after its last read.',
    parameters: ['prefix', 'start', 'end', 'max_age'],
    answers: named('OpenedSnapshot', record({ snapshot: text('Pass it to GET /kv or GET /kv/KEY, on any node') })),
    async handle({ parameters, authorize, reply }) {
      const [span, maxAgeMs = limits.snapshotAgeMaxMs] = [intervalOf(parameters.span), parameters.durationMs('max_age')]
      if (maxAgeMs < 1 || maxAgeMs > limits.snapshotAgeCeilingMs)
        throw badRequest('max_age is out of range', 'use up to 24h')
      const client = authorize((user) => user.hasSpan('read', DEFAULT_STORE, span))
      const snapshot = await snapshotCalls(client).open(span, Math.ceil(maxAgeMs))
      // A caller that has gone never learns the ID.
      if (reply.raw.destroyed) await snapshotCalls(client).close(snapshot)
      return { snapshot }
    },
  }),

  keyRoute({
    method: 'DELETE',
    path: '/snapshot',
    operationId: 'closeSnapshot',
    about: 'Close a snapshot. Succeeds even if it has ended.',
    parameters: ['snapshot'],
    async handle({ parameters, authorize }) {
      const id = snapshotOf(parameters)
      if (id === undefined) throw badRequest('snapshot is missing', 'pass the ID from POST /snapshot')
      await snapshotCalls(authorize(() => true)).close(id)
    },
  }),
]

/**
 * The ID of the snapshot that a request names, if any.
 * @throws KvError BadRequest
 */
export function snapshotOf(parameters: Parameters): string | undefined {
  const id = parameters.text('snapshot')
  if (id === undefined) return undefined
  if (id.length < 16) throw badRequest('snapshot is not the ID of a snapshot', 'open one with POST /snapshot')
  if (parameters.text('consistency') !== undefined)
    throw badRequest('both snapshot and consistency are given', 'send one of them')
  return id
}
