import { expect, test } from '@jest/globals'
import { SHARED_PAYLOAD_BYTES } from '../src/packets/message-limits.ts'
import { withSharedPayload } from '../src/packets/shared-payloads.ts'

const read = (brokerId: string, text: string): Buffer =>
  withSharedPayload({ topic: 'a/b', brokerId, brokerCounter: 1, payload: Buffer.alloc(SHARED_PAYLOAD_BYTES, text) })
    .payload

test('large messages with the same topic and number share a payload only if it is equal', () => {
  const [first, copy, other] = [read('b1', 'x'), read('b1', 'x'), read('b2', 'y')]
  expect(copy).toBe(first)
  expect(other.toString('latin1', 0, 3)).toBe('yyy')
})
