import { expect, test } from '@jest/globals'
import { type SnapshotClient, decodeJson, decodeText, encodeJson, openClient } from '../src/internal.ts'
import { closing, collect, errorFrom, startCluster } from './opened.ts'

async function connect(): Promise<SnapshotClient> {
  const client = openClient({ endpoints: (await startCluster(1)).endpoints })
  closing.push(() => client.close())
  return client
}

const badRequest = (message: RegExp): unknown =>
  expect.objectContaining({ code: 'BadRequest', applied: 'no', message: expect.stringMatching(message) })

test('text is returned as it was written, and a missing key is undefined', async () => {
  const client = await connect()
  for (const text of ['', 'crème 🍮\n', '\uFEFFmarked', 'hex:00']) {
    await client.put('k', text)
    expect(await client.getText('k')).toBe(text)
  }
  expect(await client.getText('missing')).toBeUndefined()
})

test('JSON is returned as it was written, and null differs from a missing key', async () => {
  const client = await connect()
  for (const value of [null, false, 0, '', 'lone \uD800', { list: [1, 'é'] }]) {
    await client.putJson('k', value)
    expect(await client.getJson('k')).toEqual(value)
  }
  expect(await client.getJson('missing')).toBeUndefined()
})

test('the decoders accept scan items, missing values and a byte order mark before JSON', async () => {
  const client = await connect()
  await client.batch([{ put: { key: 'user/1', value: encodeJson({ age: 3 }) } }])
  const items = await collect(client.scan({ prefix: 'user/' }))
  expect(items.map(({ key, value }) => [decodeText(key), decodeJson(value)])).toEqual([['user/1', { age: 3 }]])
  expect([decodeText(undefined), decodeJson(undefined), decodeText(null)]).toEqual([undefined, undefined, undefined])
  expect(decodeJson(Buffer.from('\uFEFF[1]'))).toEqual([1])
})

test('an invalid value is an error that names the key and does not quote the value', async () => {
  const client = await connect()
  await client.put('binary', Uint8Array.of(0x22, 0xff, 0x22))
  await client.put('text', 'secret')
  await client.put('empty', '')
  expect(await errorFrom(client.getText('binary'))).toEqual(badRequest(/^the value of "binary" is not valid UTF-8$/))
  expect(await errorFrom(client.getJson('binary'))).toEqual(badRequest(/not valid UTF-8$/))
  expect(await errorFrom(client.getJson('empty'))).toEqual(badRequest(/it is empty$/))
  const key = new TextEncoder().encode('text')
  const read = client.getJson(key)
  key.fill(0)
  expect(await errorFrom(read)).toEqual(badRequest(/^the value of "text" is not valid JSON$/))
})

test('a value without a JSON form is rejected, and nothing is written', async () => {
  const client = await connect()
  const circular: unknown[] = []
  circular.push(circular)
  for (const value of [undefined, () => 1, Symbol('s'), { n: 1n }, circular]) {
    expect(await errorFrom(client.putJson('k', value))).toEqual(badRequest(/as JSON/))
  }
  expect(await client.get('k')).toBeUndefined()
})

test('options are checked as for get and put', async () => {
  const client = await connect()
  expect(await errorFrom(client.putJson('k', 1, { NX: true } as never))).toEqual(badRequest(/NX/))
  expect(await errorFrom(client.getText('k', { prefix: true } as never))).toEqual(badRequest(/prefix/))
})

test('a decoder names the type of an argument that is not bytes', () => {
  expect(() => decodeText(Promise.resolve() as never)).toThrow('must be a Uint8Array, got Promise')
  expect(() => decodeJson('{}' as never)).toThrow('must be a Uint8Array, got string')
})
