import { expect, test } from '@jest/globals'
import { createLocalJWKSet } from 'jose'
import { checkToken } from '../src/check-token.ts'
import { ISSUER, signingKey } from './issuer.ts'

const keysOf = ({ jwk }) => new Map([[jwk.kid, { id: jwk.kid, select: createLocalJWKSet({ keys: [jwk] }) }]])

test('a key that is loaded while the old keys are being tried verifies its token', async () => {
  const [old, fresh] = [signingKey(undefined), signingKey('fresh')]
  const keySet = { keys: keysOf(old), restored: Promise.resolve(), reload: async () => {} }
  const freshKeys = keysOf(fresh)
  const issuer = { issuer: ISSUER, audiences: ['base-kv'], algorithms: ['ES256'], nameClaim: 'sub' }
  const inTurn = (check) => ((keySet.keys = freshKeys), check())
  const verified = await checkToken(fresh.token(), { issuers: [{ issuer, keySet }], nowMs: Date.now, inTurn })
  expect(verified).toMatchObject({ name: 'shop', key: 'fresh' })
})
