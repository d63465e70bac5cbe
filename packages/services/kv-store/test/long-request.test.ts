import { expect, jest, test } from '@jest/globals'
import { limits } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { Gateway } from '@base-kv/server/internal'
import { executeDataWrite } from '../src/data-calls.ts'
import { keyOfCommand, KV_STORE, KvCommand } from '../src/kv-commands.ts'

const body = Buffer.alloc(3 * 1024 * 1024, Buffer.of(0x0a, 0))
const refusal = { code: 'BadRequest', message: 'the request has more than 32768 operations' }

test.each(['txn', 'remove'] as const)('a %s with a million operations is refused before decoding', (name) => {
  const reply = jest.fn()
  executeDataWrite({} as Gateway, { store: KV_STORE, write: true, kind: KvCommand[name], consistency: 0, body }, reply)
  expect(reply).toHaveBeenCalledWith(expect.objectContaining(refusal))
})

test('a batch with a million operations is refused, and a full one is routed', () => {
  expect(keyOfCommand(KvCommand.batch, body)).toMatchObject(refusal)
  const key = Buffer.alloc(100, 'k')
  const ops = Array.from({ length: limits.batchOpsMax }, () => ({ delete: { key } }))
  expect(keyOfCommand(KvCommand.batch, v1.BatchRequest.encode({ ops }).finish())).toEqual(key)
})
