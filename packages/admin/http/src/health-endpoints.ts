/** Liveness and readiness probes. */
import { KvError } from '@base-kv/base'
import type { RangeDescriptor } from '@base-kv/landscape'
import { endpoint, isOn } from './endpoint.ts'
import { flag, integer, listOf, named, record, text } from './schema.ts'

/** Named in one answer. */
const NAMED_MAX = 100

export const healthEndpoints = [
  endpoint({
    method: 'GET',
    path: '/healthz',
    operationId: 'getLiveness',
    about: 'Check that the process responds. Succeeds during start-up too.',
    answers: named('Liveness', record({ status: text('Always ok') })),
    handle: () => ({ status: 'ok' }),
  }),

  endpoint({
    method: 'GET',
    path: '/readyz',
    operationId: 'getReadiness',
    about: 'Check that this node has joined the cluster and opened its stores. Returns 503 until then.',
    takes: ['strict'],
    answers: named(
      'Readiness',
      record({
        ready: flag('Always true'),
        leaderless: listOf(text(`ID of a range without a leader; at most ${NAMED_MAX} are listed`)),
        leaderlessCount: integer('Number of ranges without a leader'),
      }),
    ),
    handle: (node, { strict }) => {
      const joined = node.joined()
      const waiting = [...node.landscapes().keys()].filter((name) => !joined.has(name))
      if (waiting.length > 0 || joined.size === 0) {
        throw new KvError('TryLater', `not joined yet: ${waiting.join(', ') || 'no store has reported yet'}`, {
          hint: 'a new cluster bootstraps once `bootstrap.expect` nodes are running',
        })
      }
      const replicas = [...node.landscapes().values()].flatMap(({ stores }) => stores.flatMap(({ ranges }) => ranges))
      const leaderless = leaderlessOf(replicas)
      if (isOn(strict) && leaderless.length > 0) {
        throw new KvError('TryLater', `${leaderless.length} ranges have no leader: ${listed(leaderless).join(', ')}`, {
          hint: 'a majority of their voters must be running',
        })
      }
      return { ready: true, leaderless: listed(leaderless), leaderlessCount: leaderless.length }
    },
  }),
]

const listed = (ranges: readonly string[]): readonly string[] => ranges.slice(0, NAMED_MAX)

/** Sorted. */
function leaderlessOf(replicas: readonly RangeDescriptor[]): string[] {
  const led = new Map<string, boolean>()
  for (const { id, role } of replicas) led.set(id, led.get(id) || role === 'Leader')
  return [...led].flatMap(([id, isLed]) => (isLed ? [] : [id])).sort()
}
