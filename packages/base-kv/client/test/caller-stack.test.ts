import { types } from 'node:util'
import { freePorts } from '@base-kv/test-kit'
import { expect, test } from '@jest/globals'
import { errorFrom, open } from './opened.ts'

test('calls that fail for one reason each name their own caller in the stack', async () => {
  const [port] = await freePorts(1)
  const client = open({ endpoints: [`127.0.0.1:${port}`], unreachablePatienceMs: 0 })
  async function loadBasket() {
    await client.getJson('basket')
  }
  async function saveOrder() {
    await client.put('order', '1')
  }
  const errors = await Promise.all([loadBasket(), saveOrder()].map(errorFrom))
  expect(errors.map(({ stack }) => stack?.match(/loadBasket|saveOrder/g))).toEqual([['loadBasket'], ['saveOrder']])
  for (const error of errors) {
    expect(error).toMatchObject({ code: 'Unreachable', applied: 'no', reason: 'connectionRefused' })
    expect(error.stack).toContain(`KvError: ${error.message}`)
    expect(types.isNativeError(error)).toBe(true)
  }
})
