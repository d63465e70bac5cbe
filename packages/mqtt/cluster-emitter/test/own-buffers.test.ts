import { deserialize, serialize } from 'node:v8'
import { expect, test } from '@jest/globals'
import { withOwnBuffers } from '../src/own-buffers.ts'

test('a small message keeps nothing of its frame in memory', () => {
  const message = { topic: 'a', payload: Buffer.from('small'), properties: { forwarded: Buffer.from('id') } }
  const bytes = serialize(message)
  const frame = Buffer.concat([bytes, Buffer.alloc(100_000)])
  const { payload, properties } = withOwnBuffers(deserialize(frame.subarray(0, bytes.length)) as typeof message)
  expect([String(payload), String(properties.forwarded)]).toEqual(['small', 'id'])
  expect([payload.buffer.byteLength, properties.forwarded.buffer.byteLength]).toEqual([5, 2])
})
