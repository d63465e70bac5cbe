/** Configuration as people and templates write it. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, describe, expect, test } from '@jest/globals'
import { environmentName } from '@base-kv/config'
import { effectiveSettings } from '../src/check-node.ts'
import { loadNodeConfig } from '../src/config/index.ts'

const folder = mkdtempSync(join(tmpdir(), 'base-kv-spellings-'))
afterAll(() => rmSync(folder, { recursive: true }))

function load(yaml: string, variables: Record<string, string> = {}) {
  const file = join(folder, 'node.yaml')
  writeFileSync(file, yaml)
  const required = {
    BASE_KV_NODE_NAME: 'n1',
    BASE_KV_DATA_DIR: 'd',
    BASE_KV_BOOTSTRAP_EXPECT: '3',
    BASE_KV_INSECURE: 'true',
  }
  const warnings: string[] = []
  const config = loadNodeConfig({ file, env: { ...required, ...variables }, onWarning: (text) => warnings.push(text) })
  return { settings: effectiveSettings(config), warnings }
}

const nested = (key: string, text: string) => `${key.replace('.', ':\n  ')}: ${text}\n`

test.each<[string, string, unknown]>([
  ['log.level', 'INFO', 'info'],
  ['log.level', 'Warning', 'warn'],
  ['raft.lease', 'True', true],
  ['raft.lease', 'yes', true],
  ['raft.lease', '1', true],
  ['raft.lease', 'OFF', false],
  ['topics.levelsMax', '3', 3],
  ['inboxStoreConfig.queueMax', '10_000', 10_000],
  ['raft.electionTimeoutMs', '2s', 2_000],
  ['raft.electionTimeoutMs', '1.1 s', 1_100],
  ['raft.electionTimeoutMs', '750ms', 750],
  ['storage.replicaCheckMs', '1h30m', 5_400_000],
  ['storage.ballastBytes', '64Mi', 64 << 20],
  ['storage.ballastBytes', '0.5 GiB', 512 << 20],
  ['storage.ballastBytes', '64MB', 64e6],
  ['topics.bytesMax', '2Ki', 2_048],
  ['admin.bind', ':8091', '0.0.0.0:8091'],
  ['cluster.seeds', 'a:1, b:2,', ['a:1', 'b:2']],
  ['cluster.name', '007', '007'],
  ['stores', 'kv.store', ['kv.store']],
])('%s: %s, plain, quoted or in the environment', (key, text, value) => {
  for (const loaded of [
    load(nested(key, text)),
    load(nested(key, `"${text}"`)),
    load('', { [environmentName(key)]: text }),
  ]) {
    expect([loaded.settings[key], loaded.warnings]).toEqual([value, []])
  }
})

test.each([
  ['raft.electionTimeoutMs', '2Mi'],
  ['raft.electionTimeoutMs', '1,500'],
  ['raft.electionTimeoutMs', '-2s'],
  ['raft.electionTimeoutMs', '2s500'],
  ['storage.ballastBytes', '2s'],
  ['storage.ballastBytes', ''],
  ['topics.levelsMax', '3ms'],
  ['cluster.seeds', ','],
  ['rpc.advertise', ':7701'],
])('%s: "%s" is rejected', (key, text) => {
  expect(() => load(nested(key, `"${text}"`))).toThrow(`${key} is "${text}"`)
})

test('attributes keep the text as written', () => {
  const { settings } = load('kvStoreConfig: { attributes: { zone: 1, rack: 01, os: 1.10, ssd: True } }')
  expect(settings['kvStoreConfig.attributes']).toEqual({ zone: '1', rack: '01', os: '1.10', ssd: 'True' })
})

test('attributes without entries are an empty map', () => {
  const { settings } = load('kvStoreConfig:\n  attributes:\n    # zone: west\n')
  expect(settings['kvStoreConfig.attributes']).toEqual({})
})

test('aliases and merge keys work at every level, and rules take units', () => {
  const { settings } = load(`
x-rules: &rules { votersPerRange: "5", replaceDeadAfterMs: 2m }
x-site: &site { zone: a, rack: 1 }
kvStoreConfig: &service
  attributes: { rack: 2, <<: [*site, { zone: b, row: 3 }] }
  balanceConfig: { balancers: { replica-count: *rules } }
inboxStoreConfig:
  <<: *service
  balanceConfig: { balancers: { replica-count: { <<: *rules, votersPerRange: 3 } } }
`)
  expect(settings).toMatchObject({
    'inboxStoreConfig.attributes': { zone: 'a', rack: '2', row: '3' },
    'kvStoreConfig.balanceConfig.balancers': { 'replica-count': { votersPerRange: 5, replaceDeadAfterMs: 120_000 } },
    'inboxStoreConfig.balanceConfig.balancers': { 'replica-count': { votersPerRange: 3, replaceDeadAfterMs: 120_000 } },
  })
  expect(() => load('x-a: &a { tikMs: 5 }\nraft: { <<: *a }')).toThrow(':1:11: unknown key "raft.tikMs"')
  expect(() => load('raft: { <<: 5 }')).toThrow('a merge key requires a map')
})

describe('warnings', () => {
  test.each<[string, Record<string, string>, RegExp]>([
    ['', { BASE_KV_SEEDS: 'a:1' }, /BASE_KV_SEEDS.*ignored; did you mean BASE_KV_CLUSTER_SEEDS\?/],
    ['', { BASE_KV_PORT: '7701' }, /BASE_KV_PORT.*ignored/],
    ['dataDir: ~/data', {}, /:1:10: dataDir .*~ is not expanded/],
    ['dataDir: $HOME/data', {}, /variables are not expanded/],
    ['kvStoreConfig: { attributes: { zone: "${ZONE}" } }', {}, /variables are not expanded/],
  ])('%s %j', (yaml, env, warning) => {
    expect(load(yaml, env).warnings).toEqual([expect.stringMatching(warning)])
  })

  test('never show a secret', () => {
    const loaded = load(nested('cluster.secret', '${hunter2}'), { BASE_KV_SECRET: 'hunter2' })
    expect(loaded.warnings).toHaveLength(2)
    expect(JSON.stringify(loaded)).not.toContain('hunter2')
  })

  test("skip the CLI's variables and Kubernetes service links", () => {
    const env = {
      BASE_KV_DEBUG: '1',
      BASE_KV_OUTPUT: 'raw',
      BASE_KV_SERVICE_HOST: 'h',
      BASE_KV_PORT: 'tcp://h:1',
      BASE_KV_ADMIN_PORT_1_TCP_ADDR: 'h',
    }
    expect(load('', env).warnings).toEqual([])
  })
})

test.each(['log:\r  level: warn\r', 'log:\n\u00a0\u00a0level:\u00a0warn\n'])('unusual white space: %j', (yaml) => {
  expect(load(yaml).settings['log.level']).toBe('warn')
})

test.each(['[0:0:0:0:0:0:0:0]', '[::0.0.0.0]', '[::ffff:0.0.0.0]', '[::ffff:0:0]', '[::%1]'])(
  '%s is a wildcard address, which cannot be advertised',
  (host) => expect(() => load(nested('rpc.advertise', `"${host}:7701"`))).toThrow('wildcard'),
)

test.each(['[:::]', '[1:2]', '[::ffff:10.0.0]', '[1::2::3]'])('%s is not an IPv6 address', (host) => {
  expect(() => load(nested('rpc.advertise', `"${host}:7701"`))).toThrow('allowed: host:port')
})

test.each([
  ['inboxStoreConfig:\n  splitHinterConfig:', 'inboxStoreConfig'],
  ['retainServiceConfig:\n  store:\n    splitHinterConfig: { hinters: [a.Factory] }', 'retainServiceConfig.store'],
  [
    'distServiceConfig:\n  worker:\n    splitHinterConfig:\n      hinters:\n        a.Factory: { splitThreshold: 9 }',
    'distServiceConfig.worker',
  ],
])("BifroMQ's splitHinterConfig is ignored with a warning: %j", (text, section) => {
  const { settings, warnings } = load(`${text}\n`)
  expect(settings).toEqual(load('').settings)
  expect(warnings).toEqual([expect.stringMatching(new RegExp(`:\\d+:\\d+: ${section}.splitHinterConfig is ignored; `))])
})

test('a list whose entries are commented out is empty, unless that would start a new cluster', () => {
  expect(load('admin:\n  hostNames:\n    # - kv.example.com\n').settings['admin.hostNames']).toEqual([])
  expect(() => load('cluster:\n  seeds:\n    # - a:1\n')).toThrow('cluster.seeds is')
})

test('a byte order mark is skipped, and UTF-16 is refused even without one', () => {
  expect(load('\ufefflog: { level: warn }').settings['log.level']).toBe('warn')
  expect(() => load(Buffer.from('log: { level: warn }', 'utf16le').toString())).toThrow('not UTF-8')
})
