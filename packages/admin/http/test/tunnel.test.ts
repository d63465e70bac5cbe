/** Requests that arrive over gRPC, which no HTTP parser has checked. */
import { afterAll, expect, test } from '@jest/globals'
import { startTestServer } from './test-server.ts'

const LANDSCAPE = '/store/landscape?store_name=kv.store'
const RULES = '/store/balancer/rules?store_name=kv.store&balancer_factory_class=b'
const server = await startTestServer()
afterAll(() => server.close())

async function call(method: string, path: string, body = ''): Promise<{ status: number; text: string }> {
  const answer = await server.call({ method, path, body: Buffer.from(body) })
  return { status: answer.status, text: Buffer.from(answer.body).toString() }
}

test.each([
  ['a lower-case method', 'get', LANDSCAPE, '', 200],
  ['a GET with a body', 'GET', LANDSCAPE, '{}', 200],
  ['a path above the header limit of HTTP', 'GET', `${LANDSCAPE}&padding=${'x'.repeat(100_000)}`, '', 200],
  ['a path that starts with two slashes', 'GET', `/${LANDSCAPE}`, '', 404],
  ['an unsupported method', 'PATCH', LANDSCAPE, '', 405],
  ['a body over the limit', 'PUT', RULES, ' '.repeat(1024 * 1024), 413],
])('%s', async (_name, method, path, body, status) => {
  expect(await call(method, path, body)).toMatchObject({ status })
})

test('characters that HTTP does not allow in a path are encoded', async () => {
  expect((await call('GET', '/store/landscape?store_name=é 店')).text).toContain('é 店')
})

test('the answer to HEAD has no body', async () => {
  expect(await call('HEAD', LANDSCAPE)).toEqual({ status: 200, text: '' })
})

test('concurrent requests each get their own answer', async () => {
  const names = Array.from({ length: 200 }, (_, i) => `store-${i}-`)
  const answers = await Promise.all(names.map((name) => call('GET', `/store/landscape?store_name=${name}`)))
  expect(answers.map(({ text }) => /store-\d+-/.exec(text)?.[0])).toEqual(names)
})

test.each([
  ['GET /', LANDSCAPE],
  ['', LANDSCAPE],
  ['CONNECT', LANDSCAPE],
  ['GET', 'http://['],
  ['GET', 'mailto:a b'],
])('the method "%s" with the path %s is a bad request', async (method, path) => {
  await expect(call(method, path)).rejects.toMatchObject({ code: 'BadRequest' })
})

test('a server that is shutting down takes no more requests', async () => {
  const closed = await startTestServer()
  await closed.close()
  const answer = closed.call({ method: 'GET', path: LANDSCAPE, body: Buffer.alloc(0) })
  await expect(answer).rejects.toMatchObject({ code: 'TryLater' })
})
