/** Lists, sets and removes the pins that keep balancers from undoing splits and leader transfers. */
import { Type } from '@sinclair/typebox'
import { KvError } from '@base-kv/base'
import { effectiveRoute, storeOf } from '@base-kv/landscape'
import type { PinBook, PinTarget } from '@base-kv/control'
import type { AdminNode } from './admin-node.ts'
import { awaitRoute } from './await-route.ts'
import { rangeNamed } from './balancer-names.ts'
import { DEFAULT_STORE, endpoint, isOn } from './endpoint.ts'
import { landscapeOf } from './landscape-endpoints.ts'
import { boundaryJson, boundarySchema } from './range-json.ts'
import { flag, integer, listOf, named, orNull, record, requestBody, text } from './schema.ts'

const PINS = '/store/balancer/pins'
const OUTAGE_HINT = 'see `base-kv status`, then retry'

const kindSchema = text('`split` protects the start key of the range; `leader` keeps its leader on one node')
const changed = named('ChangedPins', record({ count: integer('Number of pins') }))

export const pinDuration = Type.Number({
  minimum: -1,
  description:
    'Duration of the pin in milliseconds; 0: no pin; -1: until unpinned. Default: 30 days for a split, 24 hours for a leader.',
})

export const pinEndpoints = [
  endpoint({
    method: 'GET',
    path: PINS,
    operationId: 'listPins',
    about: 'List pinned splits and leaders.',
    takes: ['store_name'],
    answers: listOf(
      named(
        'Pin',
        record({
          kind: kindSchema,
          range: text('Range ID'),
          boundary: boundarySchema,
          node: orNull(text('The pinned leader')),
          expiresAt: orNull(text('Time in UTC; null if the pin does not expire')),
        }),
      ),
    ),
    handle(node, { store_name = DEFAULT_STORE }) {
      const landscape = landscapeOf(node, store_name)
      return pinsOf(node)
        .list(store_name, landscape)
        .map(({ target, range, expiresAtMs }) => ({
          kind: target.kind,
          range: range.id,
          boundary: boundaryJson(range.boundary),
          node: target.kind === 'leader' ? (storeOf(landscape, target.store)?.node ?? target.store) : null,
          expiresAt: Number.isFinite(expiresAtMs) ? new Date(expiresAtMs).toISOString() : null,
        }))
    },
  }),

  endpoint({
    method: 'PUT',
    path: PINS,
    operationId: 'setPins',
    about: 'Pin the current start key or leader of one range or of all ranges, or renew the pins.',
    takes: ['store_name'],
    body: named(
      'PinRequest',
      requestBody(
        { kind: kindSchema },
        { range: text('Full or short range ID'), all: flag('Select all ranges'), durationMs: pinDuration },
      ),
    ),
    answers: changed,
    async handle(node, { store_name = DEFAULT_STORE }, { kind, range: name, all = false, durationMs }) {
      checkSelection(name, all, kind)
      await awaitRoute(node, store_name)
      const landscape = landscapeOf(node, store_name)
      const id = name === undefined ? undefined : rangeNamed(landscape, name)
      const entries = effectiveRoute(landscape).filter(({ range }) => all || range.id === id)
      if (all) refuseOutage(node, store_name, new Set(entries.map(({ range }) => range.id)))
      if (id !== undefined && entries.length === 0)
        throw new KvError('TryLater', `range ${name} has no leader`, { hint: OUTAGE_HINT })
      const targets = entries.flatMap(({ store, range }): PinTarget[] => {
        if (kind === 'leader') return [{ kind, range: range.id, store: store.id }]
        return range.boundary.start ? [{ kind: 'split', key: range.boundary.start }] : []
      })
      await pinsOf(node).set(store_name, targets, durationMs)
      return { count: targets.length }
    },
  }),

  endpoint({
    method: 'DELETE',
    path: PINS,
    operationId: 'removePins',
    about: 'Remove the pins of one range or of all ranges.',
    takes: ['store_name', 'range', 'all', 'kind'],
    answers: changed,
    async handle(node, { store_name = DEFAULT_STORE, range: name, all, kind }) {
      checkSelection(name, isOn(all), kind)
      const landscape = landscapeOf(node, store_name)
      const id = name === undefined ? undefined : rangeNamed(landscape, name)
      const targets = pinsOf(node)
        .list(store_name, landscape)
        .filter(({ range, target }) => (id ?? range.id) === range.id && (kind ?? target.kind) === target.kind)
        .map(({ target }) => target)
      if (id !== undefined && targets.length === 0)
        throw new KvError('NotFound', `range ${name} has no such pin`, {
          hint: '`base-kv balancer pins` lists the pins',
        })
      await pinsOf(node).set(store_name, targets, 0)
      return { count: targets.length }
    },
  }),
]

function checkSelection(range: string | undefined, all: boolean, kind = 'split'): void {
  if (all === (range !== undefined))
    throw new KvError('BadRequest', 'select either one range or all ranges', { hint: 'give "range" or "all"' })
  if (kind !== 'split' && kind !== 'leader')
    throw new KvError('BadRequest', `unknown kind of pin "${kind}"`, { hint: 'use split or leader' })
}

/**
 * Only ranges with a leader can be pinned, so "all" would silently leave the others out.
 * @throws KvError TryLater
 */
function refuseOutage(node: AdminNode, store: string, led: ReadonlySet<string>): void {
  const outage = node
    .health()
    .problems.find(
      ({ code, service, range = '' }) =>
        service === store && !led.has(range) && (code === 'RangeUnavailable' || code === 'KeysUnserved'),
    )
  if (outage) throw new KvError('TryLater', `cannot pin all ranges: ${outage.message}`, { hint: OUTAGE_HINT })
}

const pinsOf = (node: AdminNode): PinBook => node.balancerControl().pins
