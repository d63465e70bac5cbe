/** The mirror and watches with boundaries, against nodes that send scripted pages. */
import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { ReplyStream } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { decodeText, type Mirror, mirror, type MirrorOptions } from '../src/internal.ts'
import { errorFrom, openCluster } from './opened.ts'

/** 'a1' puts revision 1 of key 'a' with the value '1', and '-a1' deletes it. */
function event(name: string) {
  const [key = '', revision = ''] = name.slice(-2)
  return { key: Buffer.from(key), revision: Number(revision), ...(name[0] !== '-' && { value: Buffer.from(revision) }) }
}

function send(stream: ReplyStream, events: string[], pending?: string[], more: v1.WatchPage.$Properties = {}): void {
  const boundary = pending ? { pending: pending.map(event) } : null
  const page = { events: events.map(event), cursor: Buffer.from('cursor'), caughtUp: true }
  stream.write(v1.WatchPage.encode({ ...page, boundary, ...more }).finish())
}

const contentOf = (copy: Mirror): string =>
  [...copy].map(({ key, value }) => `${decodeText(key)}${decodeText(value)}`).join(' ')

async function openMirror(options: MirrorOptions = {}) {
  const { cluster, client } = await openCluster(1)
  const calls: { stream: ReplyStream; request: v1.WatchRequest }[] = []
  cluster.watch = (_node, request, stream) => void calls.push({ stream, request })
  const groups: string[] = []
  const statuses: string[] = []
  const copy = mirror(
    client,
    {},
    {
      ...options,
      onStatus: ({ reason }) => statuses.push(reason?.code ?? 'connected'),
      onChange: (changes) => {
        const shown = changes.map((one) =>
          [one.key, one.previous, one.value].map((bytes) => decodeText(bytes)).join(':'),
        )
        groups.push(shown.sort().join(' '))
      },
    },
  )
  const call = async (index: number) => {
    await until('the watch is opened', () => calls.length > index)
    return calls[index]!
  }
  return { client, copy, groups, statuses, call }
}

test('pending events are applied at a later boundary, also after a reconnection', async () => {
  const { copy, groups, call } = await openMirror()
  const { stream } = await call(0)
  expect(() => copy.get('a')).toThrow('has not loaded')
  send(stream, ['b1', 'a1', 'a2', 'a3'], ['a3'])
  await copy.ready
  expect([contentOf(copy), copy.size, copy.getEntry('a')?.revision, copy.connected]).toEqual(['a2 b1', 2, 2, true])
  stream.fail(new KvError('TryLater', 'the node is stopping'))
  send((await call(1)).stream, ['-b3', '-c4'], [])
  await until('the second group', () => groups.length === 2)
  expect(groups).toEqual(['a::2 b::1', 'a:2:3 b:1:'])
})

test('after HistoryLost it keeps its keys until it has reloaded, and reports the difference', async () => {
  const { copy, groups, statuses, call } = await openMirror()
  const first = await call(0)
  send(first.stream, ['a1', 'b1', 'c1', 'e2'], ['e2'])
  await copy.ready
  first.stream.fail(new KvError('HistoryLost', 'a gap'))
  const { stream, request } = await call(1)
  expect([request.cursor.length, request.initial, copy.connected, contentOf(copy)]).toEqual([
    0,
    true,
    false,
    'a1 b1 c1',
  ])
  send(stream, ['a1', 'b5'])
  send(stream, ['d5'], [])
  await until('it is connected', () => copy.connected)
  expect([contentOf(copy), groups.slice(1)]).toEqual(['a1 b5 d5', ['b:1:5 c:1: d::5']])
  expect(statuses).toEqual(['HistoryLost', 'connected'])
})

test('it reloads instead of buffering changes without a bound', async () => {
  const { copy, call } = await openMirror()
  const { stream } = await call(0)
  send(stream, ['a1'], [])
  const events = [{ ...event('a2'), value: Buffer.alloc(1024 * 1024) }]
  for (let count = 0; count < 64; count++) {
    send(stream, [], undefined, { events })
    await stream.drained()
  }
  expect((await call(1)).request.cursor).toHaveLength(0)
  expect(contentOf(copy)).toBe('a1')
}, 30_000)

test('it ends with a permanent error, with an abort, and without an error when its client is closed', async () => {
  const failing = await openMirror()
  const { stream } = await failing.call(0)
  send(stream, [], [])
  await failing.copy.ready
  stream.fail(new KvError('BadRequest', 'refused'))
  expect([(await errorFrom(failing.copy.ended)).code, failing.copy.connected]).toEqual(['BadRequest', false])
  const aborted = await openMirror({ signal: AbortSignal.abort() })
  expect((await errorFrom(aborted.copy.ended)).code).toBe('Cancelled')
  const closed = await openMirror()
  await closed.call(0)
  closed.client.close()
  await closed.copy.ended
  expect((await errorFrom(closed.copy.ready)).code).toBe('Cancelled')
})

test('wrong arguments are refused at once', async () => {
  const { client } = await openCluster(1)
  expect(() => mirror(client, {}, { cursor: 'abc' } as never)).toThrow('unknown field "cursor"')
  expect(() => mirror(client, {}, { onChange: 1 } as never)).toThrow('onChange must be a function')
  expect(() => client.watch({}, { boundaries: 'yes' } as never)).toThrow('boundaries must be a boolean')
})

test('a key outside the span is refused, not reported as absent', async () => {
  const { cluster, client } = await openCluster(1)
  cluster.watch = (_node, _request, stream) => send(stream, ['a1'], [])
  using copy = mirror(client, { prefix: 'a' })
  await copy.ready
  expect([decodeText(copy.get('a')), copy.get('ab')]).toEqual(['1', undefined])
  expect(() => copy.get('b')).toThrow('outside the span')
})
