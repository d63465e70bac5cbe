import { once } from 'node:events'
import { createServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { KvError } from '@base-kv/base'
import { afterEach, describe, expect, test } from '@jest/globals'
import { openChannel, readTls, startRpcServer, type TlsOptions } from '../src/index.ts'
import { authority } from './certificates.ts'
import { failure, log } from './support.ts'

const cleanups: (() => Promise<void> | void)[] = []
afterEach(async () => {
  for (const clean of cleanups.splice(0).reverse()) await clean()
})

let served = 0

async function start(tls: TlsOptions | undefined): Promise<string> {
  served = 0
  const server = await startRpcServer({
    bind: '127.0.0.1:0',
    ...(tls === undefined ? {} : { tls }),
    log,
    services: [
      {
        unary: {
          '/t/Echo': (request, _call, reply) => {
            served++
            reply(null, request)
          },
        },
      },
    ],
  })
  cleanups.push(() => server.close(0))
  return server.address
}

function open(address: string, tls?: TlsOptions) {
  const channel = openChannel(address, tls === undefined ? {} : { tls })
  cleanups.push(() => channel.close())
  return channel
}

const ask = (address: string, tls?: TlsOptions) => open(address, tls).unary('/t/Echo', Buffer.from('hi'))

describe('mutual TLS', () => {
  const ours = authority('ours')

  test.each([
    { withIp: false, resolvedFrom: 'localhost', outcome: 'hi' },
    { withIp: true, resolvedFrom: 'other.test', outcome: 'hi' },
    { withIp: false, resolvedFrom: 'other.test', outcome: 'has the wrong name' },
    { withIp: false, resolvedFrom: undefined, outcome: 'has the wrong name' },
  ])('a certificate must name the address or the host it was resolved from: %j', async (row) => {
    const address = await start(ours.issue({ withIp: row.withIp }))
    const channel = openChannel(address, { tls: ours.issue(), resolvedFrom: row.resolvedFrom })
    cleanups.push(() => channel.close())
    const outcome = await channel.unary('/t/Echo', Buffer.from('hi')).then(String, String)
    expect(outcome).toMatch(row.outcome === 'hi' ? /^hi$/ : row.outcome)
  })

  test('an HTTPS port, such as the admin port, is told from a gRPC port', async () => {
    await using server = createServer(ours.issue()).listen(0, '127.0.0.1')
    await once(server, 'listening')
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`
    await expect(ask(address, ours.issue())).rejects.toThrow('it does not speak gRPC')
  })

  test.each([
    { code: 'Unauthenticated', isNode: false },
    { code: 'PermissionDenied', isNode: true },
  ] as const)('a channel presents its new certificate once the old one gets $code', async ({ code, isNode }) => {
    const tls = ours.issue()
    const services = [{ unary: { '/t/Echo': (): void => {} } }]
    const admit = (): KvError => new KvError(code, 'unknown name')
    const server = await startRpcServer({ bind: '127.0.0.1:0', tls: ours.issue(), log, services, admit })
    cleanups.push(() => server.close(0))
    const channel = openChannel(server.address, { tls, isNode })
    cleanups.push(() => channel.close())
    const call = (): Promise<string> => channel.unary('/t/Echo', Buffer.from('hi')).then(String, String)
    expect(await call()).toMatch('unknown name')
    // Only a new handshake notices that this one has expired.
    Object.assign(tls, ours.issue({ days: -0.5 }))
    expect(await call()).toMatch('unknown name')
    expect(await call()).toMatch('expired')
  })

  test.each(['a denial', 'a refused token', 'an equal certificate', 'an unreadable certificate'])(
    'a channel keeps its connection after %s',
    async (kind) => {
      const tls = ours.issue()
      const services = [{ unary: { '/t/Echo': (): void => {} } }]
      const admit = ({ peer }: { peer: string }): KvError =>
        new KvError(kind === 'a denial' ? 'PermissionDenied' : 'Unauthenticated', peer)
      const server = await startRpcServer({ bind: '127.0.0.1:0', tls: ours.issue(), log, services, admit })
      cleanups.push(() => server.close(0))
      const channel = openChannel(server.address, { tls, ...(kind === 'a refused token' && { token: 't' }) })
      cleanups.push(() => channel.close())
      const call = (): Promise<string> => channel.unary('/t/Echo', Buffer.from('hi')).then(String, String)
      const first = await call()
      const next = kind === 'an equal certificate' ? tls.cert : ours.issue().cert
      Object.defineProperty(tls, 'cert', {
        get() {
          if (kind === 'an unreadable certificate') throw new Error('ENOENT')
          return Buffer.from(next)
        },
      })
      expect([await call(), await call()]).toEqual([first, first])
    },
  )

  test('both sides have certificates of one CA', async () => {
    const address = await start(ours.issue())
    const channel = open(address, ours.issue())
    for (let i = 0; i < 3; i++) expect((await channel.unary('/t/Echo', Buffer.from('hi'))).toString()).toBe('hi')
  })

  test('a client with a certificate of another CA is rejected, and learns why', async () => {
    const { cert, key } = authority('other').issue()
    const mine = ours.issue()
    const error = await failure(ask(await start(mine), { ca: mine.ca, cert, key }))
    // With TLS 1.3 a refused caller sees no more than a connection that closes.
    expect(['Unauthenticated', 'Unreachable']).toContain(error.code)
    expect(error).toMatchObject({ applied: 'no', hint: expect.stringContaining('tls.ca') })
    expect(served).toBe(0)
  })

  test('a server with a certificate of another CA receives no request', async () => {
    const error = await failure(ask(await start(authority('other').issue()), ours.issue()))
    expect(error.code).toBe('Unauthenticated')
    expect(error.hint).toContain('tls.ca')
    expect(served).toBe(0)
  })

  test('a caller without TLS, and TLS towards a server without it', async () => {
    const plain = await failure(ask(await start(ours.issue())))
    expect(plain).toMatchObject({ code: 'Unreachable', hint: expect.stringContaining('TLS') })
    const secure = await failure(ask(await start(undefined), ours.issue()))
    expect(secure).toMatchObject({ code: 'Unreachable', hint: expect.stringContaining('TLS') })
  })

  test('mismatched and missing files are configuration errors', async () => {
    const { ca, cert } = ours.issue()
    const error = await failure(start({ ca, cert, key: ours.issue().key }))
    expect(error).toMatchObject({ code: 'BadConfig' })
    const missing = await failure(readTls({ ca: '/nowhere/ca.pem', cert: 'x', key: 'y' }))
    expect(missing).toMatchObject({ code: 'BadConfig', message: expect.stringContaining('tls.') })
  })
})
