/** An identity provider for tests. It signs without `jose`, so that the two check each other. */
import { generateKeyPairSync, sign } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'

export const ISSUER = 'https://login.example.com'

export const encode = (part) => Buffer.from(JSON.stringify(part)).toString('base64url')

export function signingKey(kid, alg = 'ES256') {
  const [type, options] = {
    ES256: ['ec', { namedCurve: 'P-256' }],
    RS256: ['rsa', { modulusLength: 2048 }],
    EdDSA: ['ed25519'],
  }[alg]
  const { publicKey, privateKey } = generateKeyPairSync(type, options)
  return {
    jwk: { ...publicKey.export({ format: 'jwk' }), kid },
    pem: publicKey.export({ type: 'spki', format: 'pem' }),
    token(claims = {}, header = {}) {
      const usual = { iss: ISSUER, aud: 'base-kv', sub: 'shop', exp: Math.floor(Date.now() / 1_000) + 3_600 }
      const signed = `${encode({ alg, kid, ...header })}.${encode({ ...usual, ...claims })}`
      const digest = alg === 'EdDSA' ? null : 'sha256'
      const signature = sign(digest, Buffer.from(signed), { key: privateKey, dsaEncoding: 'ieee-p1363' })
      return `${signed}.${signature.toString('base64url')}`
    },
  }
}

/** Assign `keys` to rotate them, and `isDown` to answer with an error. */
export async function serveKeys(...keys) {
  const server = createServer((_request, response) => {
    served.requests++
    response.writeHead(served.isDown ? 503 : 200, { connection: 'close' })
    response.end(JSON.stringify({ keys: served.keys.map(({ jwk }) => jwk) }))
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${server.address().port}/keys`
  const served = { url, keys, requests: 0, isDown: false, close: () => void server.close() }
  return served
}
