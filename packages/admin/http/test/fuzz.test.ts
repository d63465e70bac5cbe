/** Requests to the admin API: a line with method and path, then the body. */
import { afterAll, expect, test } from '@jest/globals'
import { fuzz } from '@base-kv/test-kit'
import { startTestServer } from './test-server.ts'

const requests = [
  'GET /store/landscape?store_name=kv.store\n',
  'GET /store/ranges?store_name=kv.store&store_id=00000000-0000-4000-8000-000000000001\n',
  'GET /store/routes?store_name=kv.store&key=hex:00ff\n',
  'PUT /store/balancer/enable?store_name=kv.store&balancer_factory_class=b\n',
  'PUT /store/balancer/rules?store_name=kv.store&balancer_factory_class=b\n{"votersPerRange": 3, "load": [1, {"a": null}]}',
  'DELETE /store/balancer/rules?store_name=kv.store&balancer_factory_class=b\n',
  'PUT /store/range/split?store_name=kv.store\n{"key": "base64:AAE="}',
  'GET /openapi.json\n',
]

const server = await startTestServer()
afterAll(() => server.close())

test('any request is answered, and never by "this is our fault"', async () => {
  const take = async (bytes: Uint8Array): Promise<true | null> => {
    const text = Buffer.from(bytes).toString('latin1')
    const [line = '', ...rest] = text.split('\n')
    const [method = '', path = ''] = line.split(' ')
    // What Node's own parser lets through.
    if (!/^(GET|PUT|DELETE|POST|HEAD|PATCH)$/.test(method) || !/^\/[\x21-\x7e]*$/.test(path)) return null
    const { status } = await server.call({ method, path, body: Buffer.from(rest.join('\n'), 'latin1') })
    if (status === 500) throw new Error('500')
    return status < 400 ? true : null
  }
  const corpus = requests.map((request) => Buffer.from(request))
  const { inputs, refused } = await fuzz({ name: 'HTTP requests', corpus, take, share: 2_000 })
  expect(refused).toBeGreaterThan(inputs / 10)
  expect(refused).toBeLessThan(inputs)
})
