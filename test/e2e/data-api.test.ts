/** Transactions, watch, expiry and locks on real nodes, through the library, plain gRPC and the CLI. */
import { execFile } from 'node:child_process'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import type { SnapshotClient, AnyTransaction, TxnCheck } from '@base-kv/client/internal'
import { KvCommand, KvQuery } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'

const bytes = (value: string) => Buffer.from(value)
const text = (value: Uint8Array | undefined) => value && Buffer.from(value).toString()
const puts = (value: string, ...keys: string[]) => keys.map((key) => ({ put: { key, value } }))
const jsonLines = (output: string) =>
  output
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line))
const inProcess = { inProcess: true }
const badRequest = { code: 'BadRequest', applied: 'no' }

let cluster: TestCluster
let client: SnapshotClient
let channel: RpcChannel
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 2, env: still })
  client = cluster.kv
  for (const key of ['cli/m', 'grpc/m', 'many/5', 'watch/m']) await client.split({ key })
  // The follower, so that the unary calls are forwarded.
  const leader = await cluster.leader()
  channel = openChannel(cluster.rpcAddress(leader === 'n1' ? 'n2' : 'n1'), { stuckMs: 60_000 })
})
afterAll(async () => {
  channel?.close()
  await cluster?.close()
})

async function firstCursor(prefix: string): Promise<string> {
  for await (const { cursor } of client.watch({ prefix }).pages()) return cursor
  throw new Error('the watch ended')
}

describe('library', () => {
  test('the hint for a transaction that only the node finds too large is to split it', async () => {
    const keys = Array.from({ length: 256 }, (_, i) => `large/${i}`)
    const large = keys.slice(0, 4)
    for (const key of large) await client.put(key, new Uint8Array(1024 * 1024))
    for (const transaction of [{ checks: keys.map((key) => ({ key, revision: 0 })), gets: keys }, { gets: large }]) {
      await expect(client.txn(transaction)).rejects.toMatchObject({ ...badRequest, hint: 'split the transaction' })
    }
    await client.deleteRange({ prefix: 'large/' })
  })

  test('checks choose the branch, and gets see the state before it', async () => {
    const { revision } = await client.txn({ writes: puts('5', 'a', 'z') })
    const cases: [TxnCheck, boolean][] = [
      [{ key: 'z', revision }, true],
      [{ key: 'z', revision, relation: '<' }, false],
      [{ key: 'z', revision: 0, relation: '>' }, true],
      [{ key: 'z', value: '6', relation: '<' }, true],
      [{ key: 'z', value: '5', relation: '!=' }, false],
      [{ key: 'zz', revision: 0 }, true],
      [{ key: 'zz', value: '' }, false],
      [{ key: 'zz', value: '', relation: '!=' }, true],
    ]
    let before = '5'
    for (const [check, holds] of cases) {
      const result = await client.txn({
        checks: [check],
        writes: puts('true', 'a'),
        otherwise: puts('false', 'a'),
        gets: ['z', 'zz', 'a'],
      })
      expect([check, result.succeeded]).toEqual([check, holds])
      expect(result.entries.map((entry) => text(entry?.value))).toEqual(['5', undefined, before])
      before = String(holds)
    }
  })

  test('contending batches in opposite key orders all commit', async () => {
    await Promise.all(
      Array.from({ length: 40 }, (_, i) => client.batch(i % 2 ? puts(`${i}`, 'a', 'z') : puts(`${i}`, 'z', 'a'))),
    )
    expect(await client.get('a')).toEqual(await client.get('z'))
  })

  test('a full batch, count and deleteRange span ranges', async () => {
    await client.batch(puts('', ...Array.from({ length: 4095 }, (_, i) => `many/${i}`), 'many0'))
    expect(await client.count({ prefix: 'many/' })).toBe(4095)
    await expect(client.deleteRange({ prefix: '' })).rejects.toMatchObject(badRequest)
    expect(await client.deleteRange({ prefix: 'many/' })).toBe(4095)
    expect(await client.count({ prefix: 'many' })).toBe(1)
  })

  test('a watch reports expiry, and ends when its signal aborts', async () => {
    const abort = new AbortController()
    const watch = client.watch({ prefix: 'watch/' }, { signal: abort.signal })
    await watch.ready
    await client.put('watch/z', '', { ttlMs: 1_000 })
    const events = watch[Symbol.asyncIterator]()
    expect((await events.next()).value).toMatchObject({ type: 'put', expired: false })
    expect((await events.next()).value).toMatchObject({ type: 'delete', expired: true })
    const pending = [events.next(), client.get('a', { signal: abort.signal })]
    abort.abort()
    await Promise.all(pending.map((call) => expect(call).rejects.toMatchObject({ code: 'Cancelled' })))
  })

  test('watchers that share their polls each get every event', async () => {
    const watches = Array.from({ length: 20 }, () => client.watch({ key: 'shared' }))
    await Promise.all(watches.map(({ ready }) => ready))
    const iterators = watches.map((watch) => watch[Symbol.asyncIterator]())
    for (const value of '1234') {
      await client.put('shared', value)
      for (const events of iterators) expect(text((await events.next()).value.value)).toBe(value)
    }
    for (const watch of watches) watch.close()
  })

  test('a watcher that does not read blocks no writer, and gets HistoryLost instead of a gap', async () => {
    const watch = client.watch({ key: 'slow' })
    await watch.ready
    for (let i = 0; i < 48; i++) await client.put('slow', Buffer.alloc(1_000_000, i))
    let expected = 0
    const read = async () => {
      for await (const { value } of watch) expect(value?.[0]).toBe(expected++)
    }
    await expect(read()).rejects.toMatchObject({ code: 'HistoryLost' })
  })

  test('a bad transaction or cursor is refused and changes nothing', async () => {
    const large = 'x'.repeat(1_000_000)
    await client.put('large', large)
    const writes = puts('1', 'bad')
    const refused = [
      {},
      { writes, check: [] },
      { writes, checks: [{ key: 'a' }] },
      { writes: puts(large, 'bad', 'bad2', 'bad3', 'bad4') },
      { writes, gets: Array(4).fill('large') },
      { writes, gets: Array(200).fill('a'), checks: Array(57).fill({ key: 'a', revision: 0 }) },
      ...[0, 999, -1, 1500.5, Number.NaN, '30s'].map((ttlMs) => ({
        writes: [{ put: { key: 'bad', value: '', ttlMs } }],
      })),
    ]
    for (const txn of refused) await expect(client.txn(txn as AnyTransaction)).rejects.toMatchObject(badRequest)
    expect(await client.count({ prefix: 'bad' })).toBe(0)

    const cursor = await firstCursor('watch/')
    const resume = (prefix: string, from: string) => client.watch({ prefix }, { cursor: from }).ready
    await expect(resume('other/', cursor)).rejects.toMatchObject(badRequest)
    await expect(resume('watch/', cursor.slice(0, -6))).rejects.toMatchObject(badRequest)
    const foreign = Buffer.concat([Buffer.from(cursor, 'base64url'), v1.WatchCursor.encode({ epoch: '1' }).finish()])
    await expect(resume('watch/', foreign.toString('base64url'))).rejects.toMatchObject({ code: 'HistoryLost' })
  })

  test('internal commands cannot be sent as calls', async () => {
    for (const [kinds, last, write] of [
      [KvCommand, KvCommand.batch, true],
      [KvQuery, KvQuery.scan, false],
    ] as const) {
      for (const kind of Object.values(kinds).filter((one) => one > last)) {
        await expect(client.call({ key: bytes('a'), kind, write, body: bytes('') })).rejects.toThrow(
          `invalid call kind ${kind}`,
        )
      }
    }
  })
})

test('the unary gRPC methods span ranges and validate their input', async () => {
  const call = (method: string, request: { finish(): Uint8Array }) =>
    channel.unary(`/basekv.v1.KV/${method}`, request.finish())
  const keys = ['grpc/z', 'grpc/a', 'grpc/b', 'grpc/y'].map(bytes)
  const span = { start: bytes('grpc/'), end: bytes('grpc0') }
  const txn = (ttlMs: number) =>
    call('Txn', v1.TxnRequest.encode({ writes: keys.map((key) => ({ key, value: key, ttlMs })) }))
  await call('Batch', v1.BatchRequest.encode({ ops: keys.map((key) => ({ put: { key } })) }))
  expect(v1.CountReply.decode(await call('Count', v1.KeySpan.encode(span))).count).toBe(4)
  for (const ttlMs of [0, 999, 2 ** 60]) await expect(txn(ttlMs)).rejects.toMatchObject(badRequest)
  const { revision } = v1.TxnReply.decode(await txn(600_000))
  const two = keys.slice(0, 2).map((key) => ({ key, revision }))
  expect(v1.RenewReply.decode(await call('Renew', v1.KeyAt.encode(two[0]!)))).toMatchObject({
    alive: true,
    ttlMs: 600_000,
  })
  expect(v1.RemoveReply.decode(await call('Remove', v1.RemoveRequest.encode({ keys: two }))).count).toBe(2)
  await expect(call('DeleteRange', v1.DeleteRangeRequest.encode({}))).rejects.toMatchObject(badRequest)
  expect(v1.CountReply.decode(await call('DeleteRange', v1.DeleteRangeRequest.encode(span))).count).toBe(2)
})

describe('CLI', () => {
  test('txn, put --ttl, watch, export, del --prefix and import', async () => {
    const cursor = await firstCursor('cli/')
    const stdin = JSON.stringify({
      checks: [{ key: 'cli/a', revision: 0 }],
      writes: puts('hex:00ff', 'cli/a', 'cli/z'),
    })
    expect(JSON.parse(await cluster.ok(['txn'], { stdin }))).toMatchObject({ succeeded: true })
    expect((await cluster.run(['txn', stdin], inProcess)).code).toBe(3)
    await cluster.ok(['put', 'cli/ttl', 'é', '--ttl', '7d'], inProcess)
    await cluster.ok(['put', 'cli/leased', '', '--lease', 'cli/ttl'], inProcess)
    await cluster.ok(['renew', 'cli/ttl'], inProcess)
    expect(JSON.parse(await cluster.ok(['get', 'cli/leased', '--metadata'], inProcess))).toMatchObject({
      lease: { key: 'cli/ttl' },
    })
    const events = jsonLines(await cluster.ok(['watch', '--prefix', 'cli/', '--cursor', cursor, '--limit', '4']))
    expect(events.map(({ key }) => key).sort()).toEqual(['cli/a', 'cli/leased', 'cli/ttl', 'cli/z'])

    const exported = await cluster.ok(['export', '--prefix', 'cli/'])
    expect(await cluster.run(['del', '--prefix', ''], inProcess)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('--all'),
    })
    await client.delete('cli/leased')
    expect(JSON.parse(await cluster.ok(['del', '--prefix', 'cli/'], inProcess))).toEqual({ deleted: 3 })
    await cluster.ok(['import'], { stdin: `\ufeff${exported.replaceAll('\n', '\r\n\r\n')}` })
    expect(await cluster.ok(['scan', '--prefix', 'cli/', '--count'], inProcess)).toBe('4\n')
    expect(JSON.parse(await cluster.ok(['scan', '--prefix', 'cli/', '--metadata'], inProcess))).toMatchObject([
      { value: 'hex:00ff', ttlMs: null },
      { value: '', ttlMs: expect.any(Number) },
      { value: 'é', ttlMs: expect.any(Number) },
      { value: 'hex:00ff' },
    ])
  })

  test('import names the line that it refuses, and writes nothing from that file', async () => {
    const path = join(cluster.folder, 'bad.jsonl')
    await writeFile(path, `${'{"key":"import/a","value":""}\n'.repeat(2000)}\n{"key":"import/b","value":null}`)
    expect(await cluster.run(['import', path], inProcess)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('line 2002: "value"'),
    })
    expect(await client.count({ prefix: 'import/' })).toBe(0)
  })

  test.each([
    [JSON.stringify({ key: 'import/b', value: 'v'.repeat(2 ** 20 + 1) }), /line 2: .*1048577.*imported 0 keys/],
    ['{"key":"import/b"}', /line 2: "value" is missing/],
    ['{"key":true,"value":""}', /line 2: "key" is not a string.*put it in quotes/],
    ['{"key":"import/b","value":"","lease":{"key":"a","revision":1}}', /line 2: a lease cannot be imported/],
    ['[]', /line 2: not a JSON object/],
  ])('import writes nothing from a file with an invalid second line (%#)', async (line, reason) => {
    const path = join(cluster.folder, 'invalid.jsonl')
    await writeFile(path, `{"key":"import/a","value":""}\n${line}\n{"key":"import/c","value":""}`)
    expect(await cluster.run(['import', path], inProcess)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(reason),
    })
    expect(await client.count({ prefix: 'import/' })).toBe(0)
  })

  test('import reads earlier exports and scan metadata, and export writes text as text', async () => {
    const path = join(cluster.folder, 'text.jsonl')
    const prefixed = { key: 'text/b', value: `hex:${Buffer.from('hex:00').toString('hex')}` }
    const lines = [{ key: 'text/a', value: 'hex:6109620a', revision: 7, ttlMs: null, lease: null }, prefixed]
    await writeFile(path, lines.map((line) => JSON.stringify(line)).join('\n'))
    await cluster.ok(['import', path], inProcess)
    const exported = await cluster.ok(['export', '--prefix', 'text/'], inProcess)
    expect(jsonLines(exported)).toEqual([{ key: 'text/a', value: 'a\tb\n' }, prefixed])
    await client.deleteRange({ prefix: 'text/' })
    await cluster.ok(['import'], { ...inProcess, stdin: exported })
    expect(await cluster.ok(['scan', '--prefix', 'text/', '-o', 'raw'], inProcess)).toBe(
      'text/a\ta\tb\n\ntext/b\thex:00\n',
    )
  })

  test('import reads the formats of other programs, and checks all of a pipe before it writes', async () => {
    const kvs = Array.from({ length: 2000 }, () => ({ key: btoa('moved/etcd'), value: 'AP8=' }))
    const cut = await cluster.run(['import'], { ...inProcess, stdin: JSON.stringify({ kvs, more: true }) })
    expect(cut).toMatchObject({ code: 2, stderr: expect.stringContaining('--limit') })
    expect(await client.count({ prefix: 'moved/' })).toBe(0)

    await cluster.ok(['import'], { ...inProcess, stdin: JSON.stringify({ kvs }) })
    await cluster.ok(['import', '--from', 'env'], { stdin: 'moved/env="a b"' })
    const path = join(cluster.folder, 'sheet.csv')
    await writeFile(path, '\ufeffPrices;\r\nSKU;Price\r\nmoved/csv;1,50 €\r\n', 'utf16le')
    expect(
      await cluster.run(['import', path, '--encoding', 'utf-16', '--from', 'csv', '--key-column', 'sku']),
    ).toMatchObject({
      code: 0,
      stderr: expect.stringContaining('warning: line 1: a title'),
    })
    expect(jsonLines(await cluster.ok(['export', '--prefix', 'moved/'], inProcess))).toEqual([
      { key: 'moved/csv', value: '1,50 €' },
      { key: 'moved/env', value: 'a b' },
      { key: 'moved/etcd', value: 'hex:00ff' },
    ])
  })

  test('import stores records under a prefix, and the last of several with one key on request', async () => {
    const path = join(cluster.folder, 'people.json')
    // The first and the last record are written in different chunks.
    const records = Array.from({ length: 2_000 }, (_, at) => `{"id": ${at % 2}, "version": ${at}.0}`)
    await writeFile(path, `[${records.join(',\n')}]`)
    const command = ['import', path, '--key-field', 'id', '--prefix', 'people/']
    expect(await cluster.run(command, inProcess)).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/line 3, item 3: the key "people\/0" .* line 1, item 1.*--last-wins/),
    })
    expect((await cluster.run([...command, '--last-wins', '--if-absent'], inProcess)).code).toBe(2)
    expect(await client.count({ prefix: 'people/' })).toBe(0)
    await cluster.ok([...command, '--last-wins'], inProcess)
    expect(jsonLines(await cluster.ok(['export', '--prefix', 'people/'], inProcess))).toEqual([
      { key: 'people/0', value: '{"id":0,"version":1998.0}' },
      { key: 'people/1', value: '{"id":1,"version":1999.0}' },
    ])
  })

  test.each([[[]], [['--if-absent']]])(
    'import %j keeps the deadlines of an export, and revives no expired key',
    async (flags) => {
      await using lease = await client.lease({ ttlMs: 600_000 })
      await client.put('aged/leased', '', { lease })
      await client.put('aged/long', '', { ttlMs: 7_200_000 })
      await client.put('aged/permanent', '')
      await client.put('aged/token', '', { ttlMs: 600_000 })
      const anHourEarlier = (time: string) => new Date(Date.parse(time) - 3_600_000)
      const stdin = jsonLines(await cluster.ok(['export', '--prefix', 'aged/'], inProcess))
        .map(({ expiresAt, ...line }) => JSON.stringify({ ...line, expiresAt: expiresAt && anHourEarlier(expiresAt) }))
        .join('\n')
      await client.deleteRange({ prefix: 'aged/' })
      expect(JSON.parse(await cluster.ok(['import', ...flags], { ...inProcess, stdin }))).toMatchObject({
        imported: 2,
        expired: 2,
      })
      const found = jsonLines(await cluster.ok(['export', '--prefix', 'aged/'], inProcess))
      expect(found.map(({ key, ttlMs }) => [key, ttlMs && Math.round(ttlMs / 600_000)])).toEqual([
        ['aged/long', 6],
        ['aged/permanent', undefined],
      ])
    },
  )

  test('txn checks the output of a scan, and renew changes a TTL', async () => {
    await client.batch([
      { put: { key: 'listed/a', value: 'v', ttlMs: 600_000 } },
      { put: { key: 'listed/b', value: 'v' } },
    ])
    const keys = JSON.parse(await cluster.ok(['scan', '--prefix', 'listed/', '--metadata', '-o', 'json'], inProcess))
    const json = JSON.stringify({ checks: [{ prefix: 'listed/', keys }], writes: [{ increment: { key: 'listed/n' } }] })
    for (const code of [0, 3]) expect(await cluster.run(['txn', json], inProcess)).toMatchObject({ code })
    await cluster.ok(['renew', 'listed/a', '--ttl', '2h'], inProcess)
    expect((await client.getEntry('listed/a'))?.ttlMs).toBeGreaterThan(3_600_000)
  })

  test('txn and import refuse a field that appears twice', async () => {
    const json =
      '{"checks":[{"key":"twice","revision":9}],"writes":[{"put":{"key":"twice","value":"\\"}:"}}],"check\\u0073":[]}'
    expect(await cluster.run(['txn', json], inProcess)).toMatchObject({
      code: 2,
      stderr: expect.stringContaining('twice'),
    })
    const path = join(cluster.folder, 'twice.jsonl')
    await writeFile(path, '{"key":"twice","value":"","ttlMs":5000,"ttlMs":6000}')
    expect((await cluster.run(['import', path], inProcess)).code).toBe(2)
    expect(await client.get('twice')).toBeUndefined()
  })

  test('increment and cas take a TTL, and gRPC increments the same key', async () => {
    expect((await cluster.run(['increment', 'visits', '--ttl', '1h'], inProcess)).stdout).toBe('1\n')
    expect((await cluster.run(['incr', 'visits', '-3'], inProcess)).stdout).toBe('-2\n')
    const request = v1.IncrementRequest.encode({ key: bytes('visits') }).finish()
    expect(v1.IncrementReply.decode(await channel.unary('/basekv.v1.KV/Increment', request)).value).toBe(-1)
    expect((await cluster.run(['increment', 'visits', '1.5'], inProcess)).code).toBe(2)
    expect((await cluster.run(['cas', 'claim', '--absent', '--value', 'me', '--ttl', '1h'], inProcess)).code).toBe(0)
    for (const key of ['visits', 'claim']) expect((await client.getEntry(key))?.ttlMs).toBeGreaterThan(0)
  })

  test('put prints its revision, and del whether it found the key', async () => {
    const json = async (...words: string[]) => JSON.parse(await cluster.ok([...words, '-o', 'json'], inProcess))
    expect(await json('put', 'said', '1')).toEqual({ ok: true, revision: (await client.getEntry('said'))?.revision })
    expect(await json('del', 'said')).toEqual({ ok: true, found: true })
    expect(await json('del', 'said')).toEqual({ ok: true, found: false })
  })

  test('put and cas keep a TTL', async () => {
    await client.put('kept', '1', { ttlMs: 3_600_000 })
    await cluster.ok(['put', 'kept', '2', '--keep-ttl'], inProcess)
    await cluster.ok(['cas', 'kept', '--expect', '2', '--value', '3', '--keep-ttl'], inProcess)
    await cluster.ok(['txn', '{"writes":[{"put":{"key":"kept","value":"4","keepTtl":true}}]}'], inProcess)
    expect((await client.getEntry('kept'))?.ttlMs).toBeGreaterThan(0)
    expect((await cluster.run(['put', 'kept', '5', '--keep-ttl', '--ttl', '1h'], inProcess)).code).toBe(2)
    expect(await client.getText('kept')).toBe('4')
  })

  test('lock waits, forwards the token and the exit code, and releases', async () => {
    const held = await client.lock('lock', { ttlMs: 60_000 })
    const waiting = cluster.run([
      'lock',
      'lock',
      '--',
      'sh',
      '-c',
      'echo $BASE_KV_LOCK_TOKEN "$0"; exit 7',
      '--help $x',
    ])
    expect(await cluster.run(['lock', 'lock', '--wait', '200ms', '--', 'echo', 'ran'])).toMatchObject({
      code: 3,
      stdout: '',
    })
    await held.release()
    const { code, stdout } = await waiting
    expect([code, stdout]).toEqual([7, expect.stringMatching(/^\d+ --help \$x\n$/)])
    expect(Number.parseInt(stdout)).toBeGreaterThan(held.token)
    expect((await cluster.run(['lock', 'lock', '--', join(cluster.folder, 'absent')])).code).toBe(127)
    expect(await client.get('lock')).toBeUndefined()
  })

  test('lock terminates its command when the lock is lost', async () => {
    const running = cluster.spawn(['lock', 'lost', '--ttl', '3s', '--', 'sh', '-c', 'echo held; exec sleep 600'])
    await until('the command runs', () => running.stdout !== '')
    await client.delete('lost')
    expect(await running.ended).toMatchObject({ code: 1, stderr: expect.stringContaining('LEASE_ENDED') })
  })
})

test('the service discovery example runs', async () => {
  const env = { ...process.env, ...cluster.environment }
  const { stdout } = await promisify(execFile)(process.execPath, [`${root}examples/service-discovery/discovery.ts`], {
    env,
  })
  expect(stdout).toContain('["10.0.0.1:80","10.0.0.2:80"]\nweb-1 shut down: ["10.0.0.2:80"]\nweb-2 crashed: []\n')
})

test('the work queue example completes each job once, also that of a crashed worker', async () => {
  const env = { ...process.env, ...cluster.environment }
  const { stdout } = await promisify(execFile)(process.execPath, [`${root}examples/work-queue/queue.ts`], { env })
  const tasks = ['render video', 'resize image', 'send invoice', 'send reminder']
  expect(stdout.match(/^completed: .*/gm)?.sort()).toEqual(tasks.map((task) => `completed: ${task}`))
  expect(stdout).toContain('jobs completed: 4\n')
})
