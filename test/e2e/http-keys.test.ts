/** Keys over HTTP on three real nodes, with curl, fetch and a browser. */
import { execFile } from 'node:child_process'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { ADMIN_PATH } from '@base-kv/http'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'
import { until } from '@base-kv/test-kit'
import { chromiumPath, launchBrowser } from '../harness/browser.ts'
import { still, TestCluster } from '../harness/cluster.ts'

let cluster: TestCluster
let via: string
beforeAll(async () => {
  cluster = await TestCluster.start({ env: still, failover: true })
  await cluster.replicated()
  via = (await cluster.leader()) === 'n1' ? 'n2' : 'n1'
  await cluster.kv.split({ key: 'list/5' })
})
afterAll(() => cluster?.close())

const url = (path: string, node = via) => `http://${cluster.adminAddress(node)}${path}`
const text = (value: Uint8Array | undefined) => value && Buffer.from(value).toString()

async function call(method: string, path: string, body?: string | Uint8Array | object, headers = {}, node = via) {
  const sent = body instanceof Uint8Array || typeof body !== 'object' ? body : JSON.stringify(body)
  const response = await fetch(url(path, node), { method, headers, body: sent as string })
  const bytes = Buffer.from(await response.arrayBuffer())
  const json =
    /json/.test(response.headers.get('content-type') ?? '') && bytes.length > 0
      ? JSON.parse(bytes.toString())
      : undefined
  return { status: response.status, headers: Object.fromEntries(response.headers), bytes, json }
}

const curl = async (...args: string[]) =>
  (await promisify(execFile)('curl', ['--silent', '--fail-with-body', '--noproxy', '*', ...args])).stdout

test('any key and value round-trips, and is never served as a page', async () => {
  const value = Buffer.from('<script>alert(1)</script>\xff\0', 'latin1')
  const keys: [string, string | Buffer][] = [
    ['a/b//c/', 'a/b//c/'],
    ['a%2F..%2Fb', 'a/../b'],
    ['?key=..', '..'],
    ['%ff%00%25+;x', Buffer.from('\xff\0%+;x', 'latin1')],
    ['?key=hex:fe', Buffer.of(0xfe)],
    ['hex:00', 'hex:00'],
    ['größe', 'größe'],
    ['%01'.repeat(16_384), '\x01'.repeat(16_384)],
  ]
  for (const [path, key] of keys) {
    expect((await call('PUT', `/kv/${path}`, value, { 'content-type': 'text/html' })).status).toBe(200)
    expect(Buffer.from((await cluster.kv.get(key))!)).toEqual(value)
    const headers = { 'content-type': 'application/octet-stream', 'x-content-type-options': 'nosniff' }
    expect(await call('GET', `/kv/${path}`)).toMatchObject({ bytes: value, headers })
    expect((await call('DELETE', `/kv/${path}`)).status).toBe(204)
    expect((await call('GET', `/kv/${path}`)).status).toBe(404)
  }
  await call('PUT', '/kv/empty')
  expect(await call('GET', '/kv/empty')).toMatchObject({ status: 200, bytes: Buffer.alloc(0) })
})

test('conditions use the revision as the ETag', async () => {
  const first = await call('PUT', '/kv/cond', '1', { 'if-none-match': '*' })
  const { etag } = first.headers
  expect(etag).toBe(`"${(await cluster.kv.getEntry('cond'))?.revision}"`)
  const failed = { status: 412, json: { applied: 'no' } }
  expect(await call('PUT', '/kv/cond', '2', { 'if-none-match': '*' })).toMatchObject(failed)
  expect(await call('PUT', '/kv/cond-absent', '2', { 'if-match': '*' })).toMatchObject(failed)
  expect((await call('GET', '/kv/cond', undefined, { 'if-none-match': `"1", W/${etag}` })).status).toBe(304)
  expect(await call('HEAD', '/kv/cond')).toMatchObject({ status: 200, headers: { etag, 'content-length': '1' } })
  expect((await call('PUT', '/kv/cond', '3', { 'if-match': `W/${etag}` })).status).toBe(200)
  for (const method of ['PUT', 'DELETE', 'GET'])
    expect(await call(method, '/kv/cond', undefined, { 'if-match': etag })).toMatchObject(failed)
  expect(text(await cluster.kv.get('cond'))).toBe('3')
})

test('TTLs, leases, renewals, increments and transactions', async () => {
  const { revision } = (await call('PUT', '/kv/session?ttl=1h30m', 'v')).json
  expect(Number((await call('GET', '/kv/session')).headers['base-kv-ttl-ms'])).toBeGreaterThan(3_600_000)
  await call('PUT', '/kv/bound?lease=session', 'line\n')
  expect((await call('POST', '/renew', { key: 'session' })).status).toBe(204)
  expect((await call('POST', '/renew', { key: 'session', revision: revision - 1 })).status).toBe(410)
  expect((await call('POST', '/increment', { key: 'n', delta: -2 })).json).toEqual({ value: -2 })
  const txn = {
    checks: [{ key: 'n', value: '-2' }],
    writes: [{ put: { key: 'z', value: 'hex:ff' } }, { delete: { key: 'n' } }],
    gets: ['bound', 'z'],
  }
  const entries = [{ key: 'bound', value: 'line\n', lease: { key: 'session', revision } }, null]
  expect((await call('POST', '/txn', txn)).json).toMatchObject({ succeeded: true, entries })
  expect((await call('POST', '/txn', txn)).json).toMatchObject({ succeeded: false, entries: [{}, { value: 'hex:ff' }] })
})

test('a delete says whether it found the key, also to its repeat', async () => {
  await call('PUT', '/kv/found', '1')
  const found = async (headers = {}) => (await call('DELETE', '/kv/found', undefined, headers)).headers['base-kv-found']
  const once = { 'idempotency-key': 'found' }
  expect([await found(once), await found(once), await found()]).toEqual(['true', 'true', 'false'])
})

test('a put keeps a TTL, also in a transaction', async () => {
  await call('PUT', '/kv/kept?ttl=1h', '1')
  expect((await call('PUT', '/kv/kept?keep_ttl', '2')).status).toBe(200)
  const { json } = await call('POST', '/txn', { writes: [{ put: { key: 'kept', value: '3', keepTtl: true } }] })
  expect(await cluster.kv.getEntry('kept')).toMatchObject({ revision: json.revision, ttlMs: expect.any(Number) })
  expect((await call('PUT', '/kv/kept?keep_ttl&ttl=1h', '4')).status).toBe(400)
})

test('a transaction checks a span and increments, and a renewal changes the TTL', async () => {
  await call('PUT', '/kv/span/a?ttl=1h', 'v')
  const { entries: keys } = (await call('POST', '/txn', { gets: ['span/a'] })).json
  const txn = { checks: [{ prefix: 'span/', keys }], writes: [{ increment: { key: 'span/n', delta: 2 } }] }
  for (const succeeded of [true, false]) expect((await call('POST', '/txn', txn)).json).toMatchObject({ succeeded })
  for (const check of [{ prefix: 'span/' }, { key: 'span/a', keys }, { keys, revision: 1 }])
    expect((await call('POST', '/txn', { checks: [check] })).status).toBe(400)
  expect((await call('POST', '/renew', { key: 'span/a', ttlMs: 7_200_000 })).status).toBe(204)
  const { entries } = (await call('POST', '/txn', { gets: ['span/a', 'span/n'] })).json
  expect([entries[0].ttlMs > 3_600_000, entries[1].value]).toEqual([true, '2'])
})

test('a write with an Idempotency-Key is applied once, and every node gives its first answer', async () => {
  const headers = { 'idempotency-key': 'once' }
  await call('PUT', '/kv/idem/session?ttl=1h', 'v')
  const writes: [string, string, (string | object)?, object?][] = [
    ['PUT', '/kv/idem/claim', 'first', { 'if-none-match': '*' }],
    ['DELETE', '/kv/idem/deleted'],
    ['POST', '/increment', { key: 'idem/n' }],
    // The same header with another request.
    ['POST', '/increment', { key: 'idem/n', delta: 10 }],
    ['POST', '/txn', { writes: ['idem/left', 'z/right'].map((key) => ({ put: { key, value: 'first' } })) }],
    ['POST', '/renew', { key: 'idem/session' }],
  ]
  const send = async (node: string, [method, path, body, more]: (typeof writes)[number]) => {
    const { status, json } = await call(method, path, body, { ...headers, ...more }, node)
    return { status, json }
  }
  const firsts = []
  for (const write of writes) {
    const [first, ...others] = await Promise.all(cluster.names.map((node) => send(node, write)))
    expect(others).toEqual([first, first])
    firsts.push(first)
  }
  expect(firsts.map((first) => first?.status)).toEqual([200, 204, 200, 200, 200, 204])

  const keys = ['idem/claim', 'idem/deleted', 'idem/left', 'z/right', 'idem/session']
  await cluster.kv.batch(keys.map((key) => ({ put: { key, value: 'later' } })))
  await cluster.kv.split({ key: 'idem/m' })
  for (const [index, write] of writes.entries()) expect(await send(via, write)).toEqual(firsts[index])
  for (const key of keys) expect(await cluster.kv.getText(key)).toBe('later')
  expect((await call('POST', '/increment', '{ "delta": 10, "key": "idem/n" }', headers)).json).toEqual({ value: 11 })
  expect((await call('POST', '/increment', { key: 'idem/n' }, { 'idempotency-key': 'new' })).json).toEqual({
    value: 12,
  })
  expect((await call('POST', '/renew', { key: 'idem/absent' }, headers)).status).toBe(410)
})

test('the repeat of a write whose answer was too large to keep is not applied', async () => {
  await cluster.kv.put('idem/large', 'v'.repeat(5_000))
  const txn = { gets: ['idem/large'], writes: [{ put: { key: 'idem/l', value: 'first' } }] }
  const send = () => call('POST', '/txn', txn, { 'idempotency-key': 'large' })
  expect((await send()).status).toBe(200)
  await cluster.kv.put('idem/l', 'later')
  expect((await send()).json).toMatchObject({ code: 'OutcomeUnknown', detail: expect.stringContaining('was applied') })
  expect(await cluster.kv.getText('idem/l')).toBe('later')
})

test.each([false, true])('a list is paged across ranges (reverse: %s)', async (reverse) => {
  const keys = Array.from({ length: 9 }, (_, index) => `list/${index}`)
  await cluster.kv.batch([...keys, 'list0'].map((key) => ({ put: { key, value: 'v' } })))
  const pages: string[][] = []
  for (let cursor = ''; cursor !== null;) {
    const { json } = await call('GET', `/kv?prefix=list/&limit=3&keys_only&reverse=${reverse}&cursor=${cursor}`)
    pages.push(json.items.map(({ key }: { key: string }) => key))
    cursor = json.cursor
  }
  expect([pages.length, pages.flat()]).toEqual([3, reverse ? keys.toReversed() : keys])
  // A cursor from before the prefix does not widen it.
  expect(
    (await call('GET', `/kv?prefix=list/&cursor=after.${reverse ? 'eg' : 'YQ'}&reverse=${reverse}`)).json.items,
  ).toHaveLength(9)
})

test.each([
  [0, 10],
  [999, 10],
  [1_000, 10],
  [600, 1_000],
  [5, 100_000],
])('a page has all %i keys with values of %i bytes, however many reads that takes', async (count, bytes) => {
  const prefix = `page/${count}/`
  const keys = Array.from({ length: count }, (_, at) => `${prefix}${1000 + at}`)
  await Promise.all(keys.map((key) => cluster.kv.put(key, 'x'.repeat(bytes))))
  const list = async (query: string) => {
    const { items, cursor } = (await call('GET', `/kv?prefix=${prefix}&${query}`)).json
    return [items.map(({ key }) => key), cursor !== null]
  }
  expect(await list('')).toEqual([keys, false])
  expect(await list(`reverse&limit=${Math.max(1, count)}`)).toEqual([keys.toReversed(), false])
  expect(await list(`limit=${Math.max(1, count - 1)}`)).toEqual([keys.slice(0, -1), count > 0])
})

test('a delimiter groups keys into folders, across ranges and in a snapshot', async () => {
  const keys = ['tree/', 'tree/a/1', 'tree/a/2/x', 'tree/a0', 'tree/b/1', 'tree/c']
  await cluster.kv.batch(keys.map((key) => ({ put: { key, value: 'four' } })))
  await cluster.kv.split({ key: 'tree/a/2' })
  const { snapshot } = (await call('POST', '/snapshot?prefix=tree/')).json
  await cluster.kv.delete('tree/b/1')
  const list = async (query: string) => (await call('GET', `/kv?prefix=tree/&delimiter=/&${query}`)).json
  const first = await list('limit=2&sizes&keys_only')
  expect(first.items).toEqual([{ key: 'tree/', revision: expect.any(Number), bytes: 4 }])
  expect(first.folders).toEqual([{ prefix: 'tree/a/', keys: 2, moreKeys: false, bytes: 8, moreBytes: false }])
  const items = ['tree/a0', 'tree/c'].map((key) => ({ key, value: 'four' }))
  expect(await list(`cursor=${first.cursor}`)).toMatchObject({ items, folders: [], cursor: null })
  const folders = [{ prefix: 'tree/b/' }]
  expect(await list(`cursor=${first.cursor}&snapshot=${snapshot}`)).toMatchObject({ items, folders, cursor: null })
  expect((await list(`reverse&cursor=${first.cursor}`)).items).toMatchObject([{ key: 'tree/' }])
})

test('recurse deletes a prefix across ranges, and every key only with all', async () => {
  const keys = Array.from({ length: 600 }, (_, index) => `gone/${index}`)
  await cluster.kv.batch([...keys, 'gone', 'gone0'].map((key) => ({ put: { key, value: 'v' } })))
  await cluster.kv.split({ key: 'gone/3' })
  for (const path of ['?recurse', '?recurse&key=', '?recurse&key=hex:', '?recurse&all=0', '?all', 'gone/?recurse&all'])
    expect([path, (await call('DELETE', `/kv/${path}`)).json]).toMatchObject([path, { status: 400, applied: 'no' }])
  expect((await call('DELETE', '/kv/gone/?recurse', undefined, { 'if-match': '*' })).status).toBe(400)
  expect((await call('DELETE', '/kv/gone/?recurse=false')).status).toBe(204)
  expect((await call('DELETE', '/kv/gone/?recurse', undefined, { 'idempotency-key': 'proxy' })).json).toEqual({
    deleted: 600,
  })
  expect(await cluster.kv.count({ prefix: 'gone' })).toBe(2)
  expect((await call('DELETE', '/kv/?recurse&all')).status).toBe(200)
  expect(await cluster.kv.count()).toBe(0)
})

test.each<[string, string, string | Buffer | undefined, object, number]>([
  ['PUT', '/kv/bad?nx=1', 'v', {}, 400],
  ['PUT', '/kv/bad?ttl_ms=5000&ttl_ms=6000', 'v', {}, 400],
  ['PUT', '/kv/bad?ttl=5&ttl_ms=5000', 'v', {}, 400],
  ['PUT', '/kv/bad?ttl=', 'v', {}, 400],
  ['PUT', '/kv/bad?ttl_ms=5', 'v', {}, 400],
  ['PUT', '/kv/bad?lease=absent', 'v', {}, 410],
  ['PUT', '/kv/bad%', 'v', {}, 400],
  ['PUT', '/kv/', 'v', {}, 400],
  ['PUT', '/%6bv/bad', 'v', {}, 400],
  ['PUT', '/kv/bad', 'v', { 'if-match': '"2", "3"' }, 400],
  ['PUT', '/kv/bad', 'v', { 'idempotency-key': '""' }, 400],
  ['PUT', '/kv/bad', 'v', { 'idempotency-key': 'x'.repeat(256) }, 400],
  ['PUT', '/kv/bad', 'v', { 'store-name': 'inbox.store' }, 400],
  ['PUT', '/kv/bad', 'v', { 'content-encoding': 'gzip' }, 400],
  ['PUT', '/kv/bad', 'v', { origin: 'http://example.com' }, 403],
  ['PUT', '/kv/bad', Buffer.alloc(1024 * 1024 + 1), {}, 400],
  ['PUT', '/kv/bad', Buffer.alloc(4 * 1024 * 1024), {}, 413],
  ['POST', '/kv/bad', 'v', {}, 405],
  ['POST', '/txn', '{"writes":[{"put":{"key":"bad","value":"v","ttl":5}}]}', {}, 400],
  [
    'POST',
    '/txn',
    '{"checks":[{"key":"bad","revision":9}],"writes":[{"put":{"key":"bad","value":"v"}}],"checks":[]}',
    {},
    400,
  ],
  ['POST', '/increment', '{"key":"bad"}', { 'if-match': '"2"' }, 400],
  ['POST', '/increment', '', {}, 400],
  ['GET', '/kv?cursor=null', undefined, {}, 400],
  ['GET', '/kv?delimiter=', undefined, {}, 400],
  ['GET', '/kv?sizes', undefined, {}, 400],
  ['GET', '/kv?end=', undefined, {}, 400],
  ['GET', '/watch?key=bad&cursor=nonsense', undefined, {}, 400],
])('%s %s is refused, and says that nothing was written (%#)', async (method, path, body, headers, status) => {
  const answer = await call(method, path, body, headers)
  expect([answer.status, answer.json.applied]).toEqual([status, 'no'])
  expect(await cluster.kv.count({ prefix: 'bad' })).toBe(0)
})

test('a boundary event never divides a batch across ranges', async () => {
  const keys = ['list/0-pair', 'list/9-pair']
  const write = (value: number) => cluster.kv.batch(keys.map((key) => ({ put: { key, value: String(value) } })))
  await write(0)
  const response = await fetch(url('/watch?prefix=list/&initial&boundaries'))
  const writing = (async () => {
    for (let value = 1; value <= 20; value++) await write(value)
  })()
  const changes: { key: string; value: string; revision: number }[] = []
  let [name, last] = ['', '']
  const stream = Readable.fromWeb(response.body as never)
  for await (const line of createInterface(stream)) {
    if (line === '' || line.startsWith('event: ')) name = line.slice('event: '.length)
    if (!line.startsWith('data: ')) continue
    const data = JSON.parse(line.slice('data: '.length))
    if (name === '') changes.push(data)
    if (name !== 'boundary') continue
    const pending = new Map((data.pending as typeof changes).map(({ key, revision }) => [key, revision]))
    const whole = changes.filter(({ key, revision }) => revision < (pending.get(key) ?? Infinity))
    const [left = '', right = ''] = keys.map((key) => whole.findLast((change) => change.key === key)?.value)
    expect(left).toBe(right)
    if ((last = left) === '20') break
  }
  await once(stream.destroy(), 'close').catch(() => {})
  await writing
  expect(last).toBe('20')
})

test('the admin tunnel does not serve keys', async () => {
  const channel = openChannel(cluster.rpcAddress(via), { stuckMs: 60_000 })
  const reply = await channel
    .unary(ADMIN_PATH, v1.AdminRequest.encode({ method: 'GET', path: '/watch' }).finish())
    .finally(() => channel.close())
  expect(v1.AdminReply.decode(reply).status).toBe(400)
})

if (!chromiumPath) process.stderr.write('skipped, EventSource: no chromium on PATH; install it or set CHROME_BIN\n')
;(chromiumPath ? test : test.skip)(
  'an EventSource gets each change once through a failover and a restart, and other sites get nothing',
  async () => {
    await using browser = await launchBrowser()
    const page = await browser.newPage()
    await page.goto(url('/healthz'))
    await page.evaluate(`new Promise((resolve) => {
    const source = new EventSource('/watch?prefix=events/')
    globalThis.seen = []
    source.onmessage = ({ data }) => seen.push(JSON.parse(data).value)
    source.addEventListener('ready', resolve)
  })`)
    const put = (value: string, node = via) =>
      curl(
        '--retry',
        '20',
        '-X',
        'PUT',
        '--data-binary',
        value,
        `http://${cluster.adminAddress(node)}/kv/events/${value}`,
      )
    const [other, third] = cluster.names.filter((name) => name !== via) as [string, string]
    const { rangeId } = (await cluster.kv.describe()).ranges[0]!
    // The node may lead already, which the transfer reports as an error.
    await cluster.kv
      .transfer({ rangeId, to: third })
      .catch(({ message }) => expect(message).toContain('is already the leader'))
    await put('before')
    await cluster.stop(third, 'SIGKILL')
    await put('failover')
    cluster.startNode(third, { env: still })
    await cluster.ready(third)
    await cluster.stop(via, 'SIGKILL')
    await put('down', other)
    cluster.startNode(via, { env: still })
    await cluster.ready(via)
    await put('after')
    await until('the last event arrives', () => page.evaluate<boolean>(`seen.includes('after')`))
    expect(await page.evaluate('seen')).toEqual(['before', 'failover', 'down', 'after'])
    expect(await curl(url('/kv/events/down'))).toBe('down')

    await using site = createServer((_request, response) => response.end('<!doctype html>')).listen(0, '127.0.0.1')
    await once(site, 'listening')
    await cluster.kv.put('script', 'globalThis.leaked = true')
    await page.goto(`http://127.0.0.1:${(site.address() as AddressInfo).port}/`)
    await expect(page.addScriptTag({ url: url('/kv/script') })).rejects.toThrow()
    await page.evaluate(
      `fetch('${url('/increment')}', { method: 'POST', mode: 'no-cors', body: '{"key":"forged"}' }).catch(() => {})`,
    )
    expect([await page.evaluate('globalThis.leaked'), await cluster.kv.get('forged')]).toEqual([undefined, undefined])
    await page.close()
  },
  180_000,
)
