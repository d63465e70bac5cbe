/** Mutual TLS by configuration and by flags: only a client with a certificate from the CA is served. */
import { X509Certificate } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync, writeFileSync } from 'node:fs'
import { get, type RequestOptions } from 'node:https'
import type { IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { authority } from '../../packages/foundation/rpc/test/certificates.ts'
import { runCli } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

test('two nodes and the command line over mutual TLS', async () => {
  await using cluster = await TestCluster.reserve({
    nodes: 2,
    settings: { tls: { ca: 'ca.pem', cert: 'cert.pem', key: 'key.pem' } },
  })
  const ca = authority('ours')
  const write = (place: string, issuer: typeof ca): string => {
    const path = cluster.nodeFolder(place)
    for (const [name, pem] of Object.entries(issuer.issue())) writeFileSync(join(path, `${name}.pem`), pem)
    return path
  }
  for (const name of cluster.names) {
    write(name, ca)
    cluster.startNode(name)
  }
  const flags = (path: string) => ['ca', 'cert', 'key'].flatMap((name) => [`--tls-${name}`, join(path, `${name}.pem`)])
  const own = flags(write('client', ca))
  const untrusted = flags(write('untrusted', authority('theirs')))

  await cluster.client({ tls: ca.issue(), timeoutMs: 60_000, unreachablePatienceMs: 60_000 }).put('secret', 'yes')
  expect(await cluster.ok(['get', 'secret', ...own])).toBe('yes\n')
  expect(await cluster.ok(['range', 'list', ...own], { inProcess: true })).toContain('n2')
  const refusals = [untrusted, []].map((wrong) => cluster.run(['get', 'secret', ...wrong]))
  const disabling = cluster.run(['balancer', 'disable', 'range-split', ...untrusted])
  for (const { code, stdout, stderr } of await Promise.all(refusals)) {
    expect([69, 78]).toContain(code)
    expect(stdout).toBe('')
    expect(stderr).toMatch(/^error (UNREACHABLE|UNAUTHENTICATED): .+; .+\n$/)
  }
  // The admin API serves HTTPS to any client that trusts the CA, but gRPC only with a client certificate.
  const admin = `https://${cluster.adminAddress('n1')}/store/landscape?store_name=kv.store`
  await until('all are in the landscape', async () => {
    const stores = JSON.parse(await getSecurely(admin, ca.issue().ca)) as unknown[]
    return stores.length === 2
  })
  await expect(getSecurely(admin, authority('theirs').issue().ca)).rejects.toThrow(/certificate/)
  expect((await disabling).code).not.toBe(0)
  await cluster.ok(['balancer', 'disable', 'range-split', ...own])
  await Promise.all(cluster.names.map((name) => cluster.stop(name)))
  for (const name of cluster.names) expect(await cluster.child(name).ended).toMatchObject({ code: 0 })
})

test('nodes whose certificates have host names and no IP address find their seeds and bootstrap', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 2 })
  const ca = authority('ours')
  const seeds = cluster.endpoints.map((address) => address.replace('127.0.0.1', 'localhost'))
  for (const [at, name] of cluster.names.entries()) {
    for (const [file, pem] of Object.entries(ca.issue({ withIp: false }))) {
      writeFileSync(join(cluster.nodeFolder(name), `${file}.pem`), pem)
    }
    const tls = { ca: 'ca.pem', cert: 'cert.pem', key: 'key.pem' }
    cluster.startNode(name, { settings: { tls, cluster: { seeds }, rpc: { advertise: seeds[at] } } })
  }
  const client = cluster.client({ endpoints: seeds, tls: ca.issue(), timeoutMs: 60_000, unreachablePatienceMs: 60_000 })
  await client.put('key', 'value')
  expect(Buffer.from((await client.get('key'))!).toString()).toBe('value')
})

/** Sends a GET without a client certificate. */
async function getSecurely(url: string, ca: RequestOptions['ca']): Promise<string> {
  const request = get(url, { ...(ca ? { ca } : {}), agent: false })
  const [answer] = (await once(request, 'response')) as [IncomingMessage]
  let text = ''
  for await (const part of answer) text += String(part)
  return text
}

test('cert node takes IPv6 addresses with or without brackets, and names each address once', async () => {
  using folder = temporaryFolder()
  const cert = (...args: string[]) => runCli(['cert', ...args, '--dir', folder.path], { inProcess: true })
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
