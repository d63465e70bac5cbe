/** A node with few file descriptors keeps serving whatever its clients and its log reader do. */
import { once } from 'node:events'
import { connect } from 'node:net'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import type { RunningCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'

const PIPELINE = '/basekv.v1.KV/Pipeline'
let cluster: TestCluster
let port: number
let node: RunningCli
let client: SnapshotClient
let channel: RpcChannel

beforeAll(async () => {
  cluster = await TestCluster.reserve({ nodes: 1 })
  port = cluster.basePort + 1
  node = cluster.startNode('n1', { through: ['sh', '-c', 'ulimit -n 256 && exec "$@"', '-'] })
  await cluster.ready()
  client = cluster.kv
  channel = openChannel(`127.0.0.1:${port}`, { stuckMs: 60_000 })
  await client.put('large', Buffer.alloc(1024 * 1024, 1))
})

afterAll(async () => {
  channel?.close()
  await cluster?.close()
})

const admin = (path: string, method = 'GET') => cluster.admin('n1', path, { method })

test('large reads are not run for a client that does not take the answers', async () => {
  const ops = Array.from({ length: 5000 }, (_, i) => ({ id: i + 1, get: { key: Buffer.from('large') } }))
  const codes: number[] = []
  const stream = channel.bidi(PIPELINE, {
    onMessage(frame) {
      if (codes.length === 0) stream.pause()
      codes.push(...v1.PipelineReply.decode(frame).results.map(({ code }) => code ?? 0))
    },
    onEnd() {},
  })
  stream.write(v1.PipelineRequest.encode({ ops }).finish())
  await until(() => codes.length > 0)
  await client.put('other', 'client')
  await until('the waiting gets are refused', async () => {
    const [, refused = '0'] =
      /^base_kv_request_errors_total\{.*"TryLater".*\} (\d+)/m.exec((await admin('/metrics')).text) ?? []
    return Number(refused) > ops.length - 20
  })
  stream.resume()
  await until(() => codes.length === ops.length)
  stream.cancel()
  expect(codes.filter((code) => code === 0).length).toBeLessThan(20)
})

test('concurrent large reads are all answered', async () => {
  const sizes = await Promise.all(Array.from({ length: 200 }, async () => (await client.get('large'))?.length))
  expect(new Set(sizes)).toEqual(new Set([1024 * 1024]))
})

test('a frame of a million empty operations is refused as a whole', async () => {
  const frame = Buffer.alloc(2_000_000, Buffer.of(0x0a, 0))
  await expect(channel.unary(PIPELINE, frame)).rejects.toMatchObject({ code: 'BadRequest' })
})

test('a retry that cannot be deduplicated is refused', async () => {
  const put = { key: Buffer.from('retried'), value: Buffer.from('v') }
  const frame = v1.PipelineRequest.encode({ ops: [{ id: 1, sequence: 1, retry: true, put }] }).finish()
  const { results } = v1.PipelineReply.decode(await channel.unary(PIPELINE, frame))
  expect(results).toMatchObject([{ code: v1.ReplyCode.BAD_REQUEST }])
  expect(await client.get('retried')).toBeUndefined()
})

test('unread log output does not block the node', async () => {
  node.child.stdout!.pause()
  // Each change is logged with its URL.
  const path = `/store/balancer/disable?store_name=kv.store&balancer_factory_class=range-split&req_id=${'x'.repeat(15_000)}`
  for (let i = 0; i < 120; i++) expect((await admin(path, 'PUT')).status).toBe(200)
  node.child.stdout!.resume()
  await until('the loss is reported', () => node.stdout.includes('log lines were dropped'))
})

test('more idle connections than file descriptors lock no client out', async () => {
  const sockets = [port, port + 390].flatMap((to) =>
    Array.from({ length: 300 }, () =>
      connect(to, '127.0.0.1')
        .on('error', () => {})
        .resume(),
    ),
  )
  const late = openChannel(`127.0.0.1:${port}`, { stuckMs: 60_000 })
  try {
    await Promise.allSettled(sockets.map((socket) => once(socket, 'connect')))
    await until('the excess is closed', () => sockets.filter(({ destroyed }) => !destroyed).length <= 80)
    await late.unary('/basekv.v1.KV/Put', v1.PutRequest.encode({ key: Buffer.from('late') }).finish())
    await until('probes are answered', async () => (await admin('/healthz')).status === 200)
    expect(node.stdout).toContain('the connection limit is reached')
  } finally {
    late.close()
    for (const socket of sockets) socket.destroy()
  }
})
