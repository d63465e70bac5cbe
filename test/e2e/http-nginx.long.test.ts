/** The nginx set-up of docs/http-keys.md, read from that page, in front of three nodes. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { randomUUID } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { freeBasePort, until } from '@base-kv/test-kit'
import { parse } from 'yaml'
import { chromiumPath, launchBrowser } from '../harness/browser.ts'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'

const HOST = 'kv.example.com'
const RANGES = 24
const nginxPath = ['nginx', '/usr/sbin/nginx'].find((candidate) => spawnSync(candidate, ['-v']).status === 0)
if (!nginxPath || !chromiumPath) process.stderr.write('skipped: nginx or chromium is not installed\n')

const guide = readFileSync(join(root, 'docs/http-keys.md'), 'utf8')
const block = (language: string) => guide.split('## Behind nginx')[1]!.split(`\`\`\`${language}\n`)[1]!.split('```')[0]!

let cluster: TestCluster
let nginx: ChildProcess | undefined
let port: number

async function call(method: string, path: string, headers: Record<string, string> = {}, body?: string) {
  const sent = request({ host: '127.0.0.1', port, method, path, headers: { host: HOST, ...headers }, agent: false })
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage]
  return { status: response.statusCode, headers: response.headers, body: await text(response) }
}

async function startNginx(): Promise<void> {
  port = (await freeBasePort(1)) + 1
  const documented = block('nginx')
    .replace('listen 80', `listen 127.0.0.1:${port}`)
    .replaceAll(/10\.0\.0\.(\d):8091/g, (_, digit) => cluster.adminAddress(`n${digit}`))
  const paths = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'].map((name) => `${name}_temp_path ${name};`)
  writeFileSync(
    join(cluster.folder, 'nginx.conf'),
    `daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http { access_log off; ${paths.join(' ')}\n${documented} }`,
  )
  nginx = spawn(nginxPath!, ['-p', cluster.folder, '-c', 'nginx.conf'], { stdio: 'ignore' })
  await until('nginx listens', () => call('GET', '/'))
}

;(nginxPath && chromiumPath ? describe : describe.skip)('behind nginx', () => {
  // Long enough that a whole cursor would not fit in nginx's 8 KiB.
  const keys = Array.from({ length: 100 }, () => `orders/${randomUUID().repeat(6)}`)
  const putAll = (value: string) => Promise.all(keys.map((key) => cluster.kv.put(key, value, { timeoutMs: 60_000 })))

  beforeAll(async () => {
    cluster = await TestCluster.start({ env: still, failover: true, settings: parse(block('yaml')) })
    await cluster.replicated()
    await putAll('new')
    for (const key of keys.slice(1, RANGES)) await cluster.kv.split({ key, timeoutMs: 60_000 })
    await startNginx()
  }, 180_000)

  afterAll(async () => {
    if (nginx?.kill()) await once(nginx, 'exit')
    await cluster?.close()
  })

  test('an EventSource gets each change once, and a repeated write is applied once, when a node dies', async () => {
    await using browser = await launchBrowser()
    // As its proxy, nginx gets the browser's requests for the public name without DNS.
    const page = await browser.newPage({ proxy: { server: `127.0.0.1:${port}` } })
    await page.goto(`http://${HOST}/`)
    // This is the first request that nginx forwards, so it goes to n1.
    await page.evaluate(`{
      const source = new EventSource('/watch?prefix=orders/&initial')
      Object.assign(globalThis, { seen: [], ids: [], errors: 0 })
      source.onerror = () => errors++
      source.onmessage = ({ data, lastEventId }) => {
        const { key, value } = JSON.parse(data)
        seen.push(key + ' ' + value)
        ids.push(lastEventId)
      }
    }`)
    const rounds = (count: number) =>
      until('the events arrive', () => page.evaluate<boolean>(`seen.length >= ${count * keys.length}`))
    const increment = () =>
      until('the increment is answered', () =>
        page.evaluate<string>(`fetch('/increment', {
          method: 'POST', headers: { 'Idempotency-Key': 'first' }, body: '{"key":"count"}',
        }).then((response) => (response.ok ? response.text() : ''))`),
      )
    await rounds(1)
    await putAll('paid')
    await rounds(2)
    expect(await increment()).toBe('{"value":1}')
    expect(await page.evaluate('errors')).toBe(0)

    await cluster.stop('n1', 'SIGKILL')
    await putAll('sent')
    await rounds(3)
    expect(await increment()).toBe('{"value":1}')
    expect(await page.evaluate('errors')).toBeGreaterThan(0)
    const [seen, ids] = await page.evaluate<[string[], string[]]>('[seen, ids]')
    const expected = keys.flatMap((key) => ['new', 'paid', 'sent'].map((value) => `${key} ${value}`))
    expect(seen.toSorted()).toEqual(expected.toSorted())
    expect(Math.max(...ids.map(({ length }) => length))).toBeLessThan(1_400)

    // An ID from the middle of a page of initial keys resumes with exactly the later changes.
    const resumed = await page.evaluate<string[]>(`new Promise((resolve, reject) => {
      const [source, events] = [new EventSource('/watch?prefix=orders/&cursor=' + ids[50]), []]
      source.onerror = () => source.readyState === EventSource.CLOSED && reject(new Error('closed'))
      source.onmessage = ({ data }) => {
        const { key, value } = JSON.parse(data)
        if (events.push(key + ' ' + value) === ${2 * keys.length}) resolve(events)
      }
    })`)
    expect(resumed.toSorted()).toEqual(expected.filter((event) => !event.endsWith('new')).toSorted())
  }, 180_000)

  test('the ETag of a compressed value is a valid condition', async () => {
    const put = (headers: Record<string, string>) =>
      until('the write is answered', async () => {
        const { status = 500 } = await call('PUT', '/kv/document', headers, 'v'.repeat(2_000))
        return status < 500 && status
      })
    expect(await put({ 'idempotency-key': 'create' })).toBe(200)
    const { headers } = await call('GET', '/kv/document', { 'accept-encoding': 'gzip' })
    expect(headers).toMatchObject({ 'content-encoding': 'gzip', etag: expect.stringMatching(/^W\//) })
    expect(await put({ 'idempotency-key': 'update', 'if-match': headers.etag! })).toBe(200)
    expect(await put({ 'idempotency-key': 'stale', 'if-match': headers.etag! })).toBe(412)
  })

  test('other host names, other origins and the rest of the admin API are refused', async () => {
    expect((await call('GET', '/kv/document', { host: 'other.example.com' })).status).toBe(403)
    expect((await call('PUT', '/kv/document', { origin: 'http://other.example.com' })).status).toBe(403)
    expect((await call('GET', '/metrics')).status).toBe(404)
  })

  test('without any node, a watch is told to reconnect', async () => {
    await Promise.all(['n2', 'n3'].map((name) => cluster.stop(name, 'SIGKILL')))
    const stream = { status: 200, headers: { 'content-type': 'text/event-stream' }, body: 'retry: 1000\n\n' }
    expect(await call('GET', '/watch?prefix=orders/')).toMatchObject(stream)
  })
})
