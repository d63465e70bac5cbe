import { hostname } from 'node:os'
import { expect, test } from '@jest/globals'
import { keyCallers, ownHostNames } from '../src/admin-exposure.ts'
import { loadNodeConfig } from '../src/index.ts'

test.each<[string, string, boolean, boolean | null, string]>([
  ['127.0.0.1', '127.0.0.1', false, null, 'local'],
  ['0.0.0.0', '0.0.0.0', false, null, 'local'],
  ['10.0.0.1', '0.0.0.0', true, null, 'local'],
  ['0.0.0.0', '[::]', true, null, 'local'],
  ['0.0.0.0', '0.0.0.0', true, null, 'all'],
  ['0.0.0.0', '10.0.0.1', true, null, 'all'],
  ['10.0.0.1', '0.0.0.0', false, true, 'all'],
  ['127.0.0.1', '127.0.0.1', false, false, 'none'],
])('gRPC on %s, admin on %s, TLS %s, admin.keys %s: %s callers', (rpcHost, adminHost, hasTls, keys, callers) => {
  const config = {
    rpc: { bind: `${rpcHost}:1`, advertise: null },
    admin: { bind: `${adminHost}:2`, keys },
    tls: hasTls ? {} : null,
  }
  expect(keyCallers(config as never)).toBe(callers)
})

test('a node answers to the names in its settings and to that of its machine', () => {
  const overrides = {
    'node.name': 'name.example',
    dataDir: 'data',
    insecure: true,
    'rpc.bind': 'rpc.example:7701',
    'rpc.advertise': 'advertised.example:7701',
    'admin.bind': 'admin.example:8091',
    'admin.hostNames': 'proxy.example',
    'cluster.seeds': 'seed.example:7701',
    'bootstrap.expect': 0,
  }
  const names = ['name', 'rpc', 'advertised', 'admin', 'proxy', 'seed'].map((label) => `${label}.example`)
  expect(new Set(ownHostNames(loadNodeConfig({ env: {}, overrides })))).toEqual(new Set([hostname(), ...names]))
})
