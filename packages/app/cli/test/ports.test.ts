import { afterEach, expect, jest, test } from '@jest/globals'
import { freeBasePort } from '@base-kv/test-kit'
import { reserveBasePort } from '../src/cluster/ports.ts'

afterEach(() => void jest.restoreAllMocks())

test('temporary clusters get different ports although none of their nodes listens', async () => {
  // Every search starts at the same port.
  jest.spyOn(Math, 'random').mockReturnValue(0.25)
  const ofTest = await freeBasePort(3)
  const reservations = await Promise.all([reserveBasePort(3), reserveBasePort(3)])
  const basePorts = [ofTest, ...reservations.map(({ basePort }) => basePort), await freeBasePort(3)]
  await Promise.all(reservations.map(({ release }) => release()))
  expect(new Set(basePorts).size).toBe(4)
})
