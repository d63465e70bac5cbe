/** What HTTP clients see while their node stops gracefully, or is cut off. */
import { expect } from '@jest/globals'
import { type ClusterNode, noBalancers, sleep, startNodes, test } from '@base-kv/sim/nodes'

const watch = (node: ClusterNode, headers: Record<string, string> = { accept: 'text/event-stream' }) =>
  node.admin.request('/watch?prefix=k', { headers })

const put = (node: ClusterNode, key: string, headers = {}) =>
  node.admin.request<{ applied?: string }>(`/kv/${key}`, { method: 'PUT', body: 'v', headers })

const STOPPING = 'event: status\ndata: {"connected":false,"reason":"this node is stopping"}\n\n'

test.each(['leader', 'follower'])(
  'a stopping %s finishes requests, ends watches and refuses the rest',
  async (role) => {
    const c = await startNodes(3, { settings: noBalancers })
    const leader = await c.leader()
    const node = role === 'leader' ? leader : c.follower(leader)
    await put(node, 'warm')
    const established = watch(node)
    await sleep(1_000)
    const holds = c.nodes.map(({ disk }) => disk.hold('log'))
    const opening = node.admin.request('/watch?prefix=other', { headers: { accept: 'text/event-stream' } })
    const puts = [put(node, 'a'), put(node, 'b', { 'idempotency-key': 'b' })]
    await sleep(50)
    const stopped = node.stop()
    await sleep(50)

    for (const stream of [established, opening, watch(node)])
      expect(await stream).toMatchObject({ status: 200, text: expect.stringContaining(STOPPING) })
    const refused = { status: 503, headers: { connection: 'close' }, json: { code: 'TryLater' } }
    for (const path of ['/readyz', '/kv/a', '/watch?key=a'])
      expect(await node.admin.request(path)).toMatchObject(refused)
    expect(await put(node, 'c')).toMatchObject({ ...refused, json: { applied: 'no' } })
    expect((await node.admin.request('/healthz')).status).toBe(200)

    for (const hold of holds) hold[Symbol.dispose]()
    for (const answer of puts) expect((await answer).status).toBe(200)
    await stopped
    expect(await Promise.all(['a', 'b', 'c'].map((key) => c.client.getText(key)))).toEqual(['v', 'v', undefined])
  },
)

test('a request that cannot finish delays the stop only briefly', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const node = await c.leader()
  await put(node, 'warm')
  c.isolate(node)
  const answer = put(node, 'a')
  await sleep(50)
  const startMs = performance.now()
  await node.stop()
  expect(performance.now() - startMs).toBeLessThan(8_000)
  expect(await answer).toMatchObject({ status: 504, json: { applied: 'unknown' } })
})

test('a node that is cut off ends the stream of an EventSource, so that it can reach another', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const node = await c.leader()
  const stream = watch(node)
  await sleep(1_000)
  c.isolate(node)
  expect((await stream).text).toMatch(/event: ready.*event: status\ndata: {"connected":false/s)
})
