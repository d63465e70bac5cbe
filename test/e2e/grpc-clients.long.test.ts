/** Other gRPC implementations against a real node: grpcurl, Python grpcio and nginx as a proxy. */
import { execFile, spawn, spawnSync } from 'node:child_process'
import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { protoFiles, v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { freeBasePort, until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const run = async (command: string, ...args: string[]) => (await promisify(execFile)(command, args)).stdout

/** The first candidate that runs with `args`, and `test` or `test.skip` accordingly. */
function tool(name: string, candidates: string[], args: string[]) {
  const command = candidates.find((candidate) => spawnSync(candidate, args).status === 0)
  if (command === undefined) process.stderr.write(`skipped: ${name} is not installed\n`)
  return { command: command ?? '', test: command === undefined ? test.skip : test }
}

const grpcurl = tool('grpcurl', ['grpcurl'], ['-version'])
const python = tool(
  'Python with grpcio and protobuf',
  ['python3', '/usr/bin/python3'],
  ['-c', 'import grpc, google.protobuf'],
)
const nginx = tool('nginx', ['nginx', '/usr/sbin/nginx'], ['-v'])

let cluster: TestCluster
let address: string
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1 })
  address = cluster.endpoints[0]!
})
afterAll(() => cluster[Symbol.asyncDispose]())

grpcurl.test('grpcurl describes every service and makes calls by reflection alone', async () => {
  const described = await run(grpcurl.command, '-plaintext', address, 'describe')
  for (const service of protoFiles.flatMap(({ services }) => services))
    expect(described).toContain(`${service} is a service`)
  const call = async (method: string, request: object) =>
    JSON.parse(await run(grpcurl.command, '-plaintext', '-d', JSON.stringify(request), address, method))
  await call('basekv.v1.KV/Put', { key: 'YQ==', value: 'Yg==' })
  expect(await call('basekv.v1.KV/Get', { key: 'YQ==' })).toMatchObject({ value: 'Yg==' })
  expect(await call('grpc.health.v1.Health/Check', {})).toEqual({ status: 'SERVING' })
  expect(JSON.stringify(await call('basekv.v1.BaseKVStore/Describe', {}))).toContain('kv.store')
})

python.test('Python grpcio accepts the descriptors and uses gzip and every kind of call', async () => {
  const importsFirst = (name: string): string[] => {
    const { imports, descriptor } = protoFiles.find((file) => file.name === name)!
    return [...imports.flatMap(importsFirst), descriptor]
  }
  const descriptors = new Set(protoFiles.flatMap(({ name }) => importsFirst(name)))
  const output = await run(python.command, join(root, 'test/harness/grpcio_client.py'), address, ...descriptors)
  expect(JSON.parse(output)).toEqual({
    valueBytes: 500_000,
    store: 'kv.store',
    answered: 100,
    scanned: 101,
    oversized: 'INVALID_ARGUMENT',
  })
})

nginx.test('through nginx grpc_pass, the store name, errors, scans and deduplication survive', async () => {
  using folder = temporaryFolder()
  const proxy = `127.0.0.1:${(await freeBasePort(1)) + 1}`
  const temporaryPaths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map(
    (name) => `${name}_temp_path ${name};`,
  )
  writeFileSync(
    join(folder.path, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http { access_log off; ${temporaryPaths.join(' ')}
      server { listen ${proxy} http2; client_max_body_size 0; location / { grpc_pass grpc://${address}; } } }`,
  )
  const child = spawn(nginx.command, ['-p', folder.path, '-c', 'nginx.conf'], { stdio: 'ignore' })
  const exited = once(child, 'exit')
  const channel = openChannel(proxy, { stuckMs: 30_000 })
  try {
    const key = Buffer.from('zz')
    const pair = (value: string) => ({ key, value: Buffer.from(value) })
    const put = (value: string, metadata = {}) =>
      channel.unary('/basekv.v1.KV/Put', v1.PutRequest.encode(pair(value)).finish(), { metadata })
    await until('nginx forwards', () => put('start'))
    await expect(put('x', { store_name: 'absent' })).rejects.toThrow(/absent/)

    const send = async (retry: boolean) => {
      const frame = v1.PipelineRequest.encode({ ops: [{ id: 1, sequence: 1, retry, put: pair('first') }] }).finish()
      const reply = await channel.unary('/basekv.v1.KV/Pipeline', frame, { metadata: { client_id: 'ab'.repeat(16) } })
      expect(v1.PipelineReply.decode(reply).results[0]!.message).toBe('')
    }
    await send(false)
    await put('later')
    await send(true)
    const values: string[] = []
    for await (const page of channel.serverStream(
      '/basekv.v1.KV/Scan',
      v1.ScanRequest.encode({ start: key }).finish(),
    )) {
      values.push(...v1.ScanPage.decode(page).items.map(({ value }) => Buffer.from(value!).toString()))
    }
    expect(values).toEqual(['later'])
  } finally {
    channel.close()
    child.kill()
    await exited
  }
})
