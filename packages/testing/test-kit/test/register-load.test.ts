import { setImmediate as turn } from 'node:timers/promises'
import { expect, test } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { type RegisterClient, seededRandom, startRegisterLoad } from '../src/index.ts'

const LETTERS = 'bdfhjlnprtvx'

/** Registers in memory; `fail` may throw instead of an answer. */
function clientOf(fail: (kind: string) => void = () => {}): RegisterClient {
  const held = new Map<string, string>()
  return {
    async put(key, value) {
      fail('put')
      held.set(key, value)
    },
    async get(key) {
      fail('get')
      const value = held.get(key)
      return value === undefined ? undefined : Buffer.from(value)
    },
    async delete(key) {
      fail('delete')
      held.delete(key)
    },
    async compareAndSet(key, { expect: expected, value }) {
      fail('compareAndSet')
      const current = held.get(key)
      if ((current ?? null) !== expected)
        return { succeeded: false, ...(current !== undefined && { current: Buffer.from(current) }) }
      held.set(key, value)
      return { succeeded: true }
    },
  }
}

async function load(client: RegisterClient, pauses: number) {
  let left = pauses
  const running = startRegisterLoad([client], {
    letters: LETTERS,
    clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
    random: seededRandom(3),
    pause: async () => {
      if (--left === 0) void running.stop()
      await turn()
    },
  })
  while (left > 0) await turn()
  await running.stop()
  return running
}

test('each kind of operation is done under each letter', async () => {
  const { operations } = await load(clientOf(), 3_000)
  const seen = new Set(operations.map(({ kind, key }) => `${kind} ${key.charAt(0)}`))
  const wanted = ['put', 'get', 'delete', 'compareAndSet'].flatMap((kind) =>
    LETTERS.split('').map((letter) => `${kind} ${letter}`),
  )
  expect([...seen].sort()).toEqual(wanted.sort())
})

test('a client also pauses after a failed read, and reports errors that no fault excuses', async () => {
  let asked = 0
  const answering = (code: 'Corrupt' | 'TryLater') =>
    clientOf((kind) => {
      asked++
      if (kind === 'get') throw new KvError(code, 'no')
    })
  const corrupt = await load(answering('Corrupt'), 20)
  expect(asked).toBe(20)
  expect(corrupt.flaws[0]).toMatch(/^c1 get "[a-z]\/0" is answered with Corrupt: no$/)
  expect((await load(answering('TryLater'), 20)).flaws).toEqual([])
})
