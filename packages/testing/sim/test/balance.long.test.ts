import { expect, test } from '@jest/globals'
import { ownProcess as sim } from '../src/own-process.ts'

test('100 seeds converge to an even placement with few unnecessary moves', async () => {
  const { code, out } = await sim('--balance', '--seeds', '100')
  expect({ code, broken: out.split('\n').filter((line) => line.startsWith('seed')) }).toEqual({ code: 0, broken: [] })
}, 600_000)
