// Keyv's own test suite, for vitest in a project that has installed base-kv. test/e2e/applications.long.test.ts runs it.
import keyvTestSuite, { keyvIteratorTests } from '@keyv/test-suite'
import { openClient } from 'base-kv/client'
import { KeyvBaseKv } from 'base-kv/keyv'
import { Keyv as Keyv6 } from 'keyv'
import { Keyv as Keyv5 } from 'keyv-5.6'
import * as vitest from 'vitest'

const client = openClient({ endpoints: process.env.ENDPOINTS.split(','), timeoutMs: 30_000 })
vitest.afterAll(() => client.close())

// Some tests do not await their writes, which must not change the keys of the next test.
const calls = []
const tracked = new Proxy(client, {
  get:
    (_, name) =>
    (...args) => {
      const result = client[name](...args)
      calls.push(result)
      return result
    },
})
vitest.afterEach(async () => {
  await new Promise(setImmediate)
  await Promise.all(calls.splice(0))
})

/** The suite is written for Keyv 5. This undoes three changes in the API of Keyv 6, none of which concerns the store. */
class Keyv6AsKeyv5 extends Keyv6 {
  constructor({ serialize, deserialize, ...options } = {}) {
    super({ ...options, ...(serialize && { serialization: { stringify: serialize, parse: deserialize } }) })
    this.on('error', (error) => {
      throw typeof error === 'string' ? new Error(error) : error
    })
  }

  async delete(keys) {
    return [await super.delete(keys)].flat().every(Boolean)
  }
}

for (const [name, Keyv] of Object.entries({ 'Keyv 5': Keyv5, 'Keyv 6': Keyv6AsKeyv5 })) {
  vitest.describe(name, () => {
    const store = () => new KeyvBaseKv(tracked)
    keyvTestSuite(vitest, Keyv, store)
    // One of these tests gives a store to two instances with different namespaces, which the store refuses.
    class KeyvWithOwnStore extends Keyv {
      constructor(options) {
        super({ ...options, store: store() })
      }
    }
    keyvIteratorTests(vitest, KeyvWithOwnStore, store)
  })
}
