import { afterAll, beforeAll, expect, test } from '@jest/globals'
import { KvError, silentLog } from '@base-kv/base'
import { openChannel, startRpcServer } from '../src/index.ts'

let server
beforeAll(async () => {
  const echo = (_request, call, reply) => reply(null, Buffer.from(call.get('authorization')))
  server = await startRpcServer({
    bind: '127.0.0.1:0',
    log: silentLog,
    services: [{ unary: { '/t/Echo': echo } }],
    verify: () => new Promise((resolve) => setImmediate(resolve)),
    admit(call) {
      const token = call.get('authorization')
      if (token.includes('old')) return new KvError('Unauthenticated', 'expired', { reason: 'tokenExpired' })
      return token.includes('bad') ? new KvError('Unauthenticated', 'wrong') : undefined
    },
  })
})
afterAll(() => server.close(0))

function call(currentToken, deadlineMs) {
  const channel = openChannel(server.address, { currentToken })
  return channel
    .unary('/t/Echo', Buffer.alloc(0), { deadlineMs })
    .then(String, ({ code, message }) => `${code}: ${message}`)
    .finally(() => channel.close())
}
const inTurn =
  (...tokens) =>
  () =>
    tokens.shift()

test('the current token is sent', async () => {
  expect(await call(async () => 'one\n')).toBe('Bearer one')
})

test('a refusal is retryable only if the token has expired and there is a new one', async () => {
  expect(await call(inTurn('old', 'new'))).toBe('TryLater: expired')
  expect(await call(inTurn('old', 'old'))).toBe('Unauthenticated: expired')
  expect(await call(inTurn('bad', 'new'))).toBe('Unauthenticated: wrong')
})

test('a faulty function fails the call', async () => {
  expect(await call(() => Promise.reject(new Error('no login')))).toBe('TryLater: the token function failed: no login')
  expect(await call(() => new Promise(() => {}), 20)).toMatch(/^TryLater: .* did not answer/)
  expect(await call(() => undefined)).toMatch(/^BadConfig: /)
})
