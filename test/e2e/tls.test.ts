/** Mutual TLS by configuration and by flags: who shows a certificate of the authority gets answers, nobody else. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { get, type RequestOptions } from 'node:https'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { authority } from '../../packages/foundation/rpc/test/certificates.ts'
import { runCli, startCli } from '../harness/cli.ts'
import { freeBasePort, until } from '@base-kv/test-kit'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test('three nodes and the command line over mutual TLS', async () => {
  using folder = temporaryFolder()
  const basePort = await freeBasePort(3)
  const addresses = [1, 2, 3].map((i) => `127.0.0.1:${basePort + i}`)
  const ca = authority('ours')
  const write = (place: string, issuer: typeof ca): string => {
    const path = join(folder.path, place)
    mkdirSync(path, { recursive: true })
    for (const [name, pem] of Object.entries(issuer.issue())) writeFileSync(join(path, `${name}.pem`), pem)
    return path
  }
  const nodes = addresses.map((address, i) => {
    const path = write(`n${i + 1}`, ca)
    const yaml = `node: { name: n${i + 1} }
cluster: { name: tls, peers: [${addresses.map((one) => `"${one}"`).join(', ')}] }
bootstrap: { expect: 3 }
dataDir: data
rpc: { bind: "${address}" }
tls: { ca: ca.pem, cert: cert.pem, key: key.pem }
`
    writeFileSync(join(path, 'node.yaml'), yaml)
    return startCli(['node', 'start', '--config', join(path, 'node.yaml')])
  })
  const flags = (path: string) => ['ca', 'cert', 'key'].flatMap((name) => [`--tls-${name}`, join(path, `${name}.pem`)])
  const own = ['--endpoints', addresses.join(','), ...flags(write('client', ca))]
  const stranger = ['--endpoints', addresses.join(','), ...flags(write('stranger', authority('theirs')))]

  await until('they serve', async () => (await runCli(['put', 'secret', 'yes', ...own])).code === 0)
  expect((await runCli(['get', 'secret', ...own])).stdout).toBe('yes\n')
  expect((await runCli(['range', 'list', ...own])).stdout).toContain('n3')
  for (const wrong of [stranger, ['--endpoints', addresses.join(',')]]) {
    const { code, stdout, stderr } = await runCli(['get', 'secret', '--timeout', '3s', ...wrong])
    expect([69, 78]).toContain(code)
    expect(stdout).toBe('')
    expect(stderr).toMatch(/^error (UNREACHABLE|UNAUTHENTICATED): .+; .+\n$/)
  }
  // The admin API: HTTPS for whoever trusts the authority, and over gRPC with certificates only.
  const admin = `https://127.0.0.1:${basePort + 391}/store/landscape?store_name=kv.store`
  const landscape = await until('all are in the landscape', async () => {
    const stores = JSON.parse(await getSecurely(admin, ca.issue().ca)) as unknown[]
    return stores.length === 3 && stores
  })
  expect(landscape).toHaveLength(3)
  await expect(getSecurely(admin, authority('theirs').issue().ca)).rejects.toThrow(/certificate/)
  expect(await runCli(['balancer', 'disable', 'range-split', ...own])).toMatchObject({ code: 0 })
  expect((await runCli(['balancer', 'disable', 'range-split', ...stranger])).code).not.toBe(0)
  for (const { child } of nodes) child.kill('SIGTERM')
  const codes = await Promise.all(nodes.map(async ({ ended }) => (await ended).code))
  expect(codes).toEqual([0, 0, 0])
}, 120_000)

/** Without a certificate of one's own. */
async function getSecurely(url: string, ca: RequestOptions['ca']): Promise<string> {
  const request = get(url, { ...(ca ? { ca } : {}), agent: false })
  const [answer] = (await once(request, 'response')) as [IncomingMessage]
  let text = ''
  for await (const part of answer) text += String(part)
  return text
}

test('cert node takes IPv6 addresses with or without brackets, and names each address once', async () => {
  using folder = temporaryFolder()
  const cert = (...args: string[]) => runCli(['cert', ...args, '--dir', folder.path])
  await cert('ca')
  expect(await cert('node', 'n1', '--host', '[::ffff:10.0.0.1],::FFFF:a00:1,[fe80::1%eth0],0::1')).toMatchObject({
    code: 0,
  })
  expect(new X509Certificate(readFileSync(join(folder.path, 'n1.crt'))).subjectAltName?.split(', ')).toEqual([
    'IP Address:0:0:0:0:0:FFFF:A00:1',
    'IP Address:FE80:0:0:0:0:0:0:1',
    'IP Address:0:0:0:0:0:0:0:1',
    'DNS:localhost',
    'IP Address:127.0.0.1',
  ])
  for (const host of ['[::1]:7701', '[example.com]', '1::2::3']) {
    expect(await cert('node', 'n2', '--host', host)).toMatchObject({ code: 2 })
  }
})
