import { describe, expect, test, afterAll } from '@jest/globals'
import { globSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { defaultText, environmentName, schema } from '@base-kv/config'
import { loadNodeConfig } from '../src/config/index.ts'

const folder = mkdtempSync(join(tmpdir(), 'base-kv-config-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

let files = 0
function write(text: string | Uint8Array): string {
  const file = join(folder, `c${++files}.yaml`)
  writeFileSync(file, text)
  return file
}

const minimal = 'node: { name: n1 }\ndataDir: d\n'

/** The error for a file, without its directory: "FILE:line:column: problem; hint". */
function refusal(
  text: string | Uint8Array,
  env: Record<string, string> = {},
  overrides: Record<string, unknown> = {},
): string {
  const file = write(text)
  try {
    loadNodeConfig({ file, env, overrides })
  } catch (thrown) {
    expect(thrown).toBeInstanceOf(KvError)
    const error = thrown as KvError
    expect(error.code).toBe('BadConfig')
    expect(error.message).not.toContain('\n')
    return `${error.message}; ${error.hint}`.replaceAll(file, 'FILE').replaceAll(folder, 'FOLDER')
  }
  throw new Error('was not refused')
}

test('without a file, the hint for a missing setting names --config', () => {
  expect(() => loadNodeConfig({ env: {} })).toThrow(
    expect.objectContaining({ hint: 'name a file with --config, or set BASE_KV_NODE_NAME in the environment' }),
  )
})

describe('a valid file', () => {
  test('attributes are arbitrary strings, from the file or the environment', () => {
    const attributes = { zone: 'west', 'rack.row': 'seven=7' }
    const file = write(`${minimal}kvStoreConfig:\n  attributes: { zone: west, rack.row: "seven=7" }\n`)
    expect(loadNodeConfig({ file, env: {} }).kvStoreConfig.attributes).toEqual(attributes)
    const env = { BASE_KV_KV_STORE_CONFIG_ATTRIBUTES: 'zone=west, rack.row=seven=7' }
    expect(loadNodeConfig({ file: write(minimal), env }).kvStoreConfig.attributes).toEqual(attributes)
  })

  test('a minimal file gets the defaults', () => {
    const service = {
      attributes: {},
      balanceConfig: { balancers: null, bootstrapDelayMs: 2_000, retryDelayMs: 1_000, zombieProbeDelayMs: 15_000 },
    }
    const config = loadNodeConfig({ file: write(minimal), env: {} })
    expect(config).toEqual({
      node: { name: 'n1', zone: null, machine: null, processes: 1 },
      cluster: { name: 'base-kv', seeds: [], secret: null, deadKeptMs: 60_000 },
      bootstrap: { expect: 1 },
      stores: ['kv.store', 'dist.worker', 'inbox.store', 'retain.store'],
      plugins: [],
      dataDir: join(folder, 'd'),
      rpc: { bind: '127.0.0.1:7701', advertise: null },
      admin: { bind: '127.0.0.1:8091', keys: null, hostNames: [] },
      tls: null,
      auth: { file: null, nodeToken: null },
      insecure: false,
      raft: { tickMs: 50, electionTimeoutMs: 500, heartbeatIntervalMs: 100, lease: false },
      storage: {
        memoryBytes: 320 << 20,
        flushAgeMs: 1_000,
        replicaCheckMs: 86_400_000,
        flushBytes: 8 << 20,
        diskFreeBytesMin: 256 << 20,
        diskFreePercentMin: 5,
        ballastBytes: 64 << 20,
        copyBytesPerSecond: 32 * 2 ** 20,
        scanBytesPerSecond: 8 * 2 ** 20,
        repairBytesPerSecond: 40 * 2 ** 20,
        scrubBytesPerSecond: 8 << 20,
        verifyAtStartBytesMax: 256 << 20,
      },
      kvStoreConfig: service,
      distWorkerConfig: { ...service, groupMembersMax: 200, crowdReceivers: 5_000 },
      inboxStoreConfig: { ...service, queueMax: 1_000, subscriptionsMax: 1_000, incomingMax: 1_000 },
      retainStoreConfig: service,
      limits: { valueBytesMax: 1 << 20, liveFiltersMax: 100_000, memoryBytes: null },
      topics: { bytesMax: 1024, levelsMax: 32, levelBytesMax: 256 },
      log: { level: 'info' },
    })
    expect(Object.isFrozen(config.raft)).toBe(true)
  })

  test.each([
    ['{ copyBytesPerSecond: 64MiB }', 64, 64],
    ['{ repairBytesPerSecond: 10MiB }', 10, 8],
    ['{ repairBytesPerSecond: 4MiB }', 8, 8],
    ['{ repairBytesPerSecond: 100MiB }', 32, 8],
  ])('with storage: %s, moves get %i MiB/s and scans %i', (rates, copy, scan) => {
    const { storage } = loadNodeConfig({ file: write(`${minimal}storage: ${rates}\n`), env: {} })
    expect(storage).toMatchObject({ copyBytesPerSecond: copy * 2 ** 20, scanBytesPerSecond: scan * 2 ** 20 })
  })

  test('the sample in docs', () => {
    const config = loadNodeConfig({
      file: new URL('../../../../docs/node.example.yaml', import.meta.url).pathname,
      env: {},
    })
    expect(config.cluster.seeds).toHaveLength(3)
    expect(config.bootstrap.expect).toBe(3)
  })

  test.each([
    ['storage: { logEngine: journal }', 'remove it'],
    ['storage: { logCacheBytes: 0 }', 'remove it'],
    ['cluster: { peers: [] }', 'did you mean "cluster.seeds"?'],
  ])('the error for %s says what to do', (setting, advice) => {
    expect(() => loadNodeConfig({ file: write(`${minimal}${setting}\n`), env: {} })).toThrow(
      expect.objectContaining({ hint: expect.stringContaining(advice) }),
    )
  })

  test('the first node needs no seed, and waits for bootstrap.expect nodes', () => {
    expect(loadNodeConfig({ file: write(`${minimal}bootstrap: { expect: 3 }\n`), env: {} }).bootstrap.expect).toBe(3)
    const self = `${minimal}rpc: { bind: "127.0.0.1:1" }\ncluster: { seeds: ["127.0.0.1:1"] }\n`
    expect(loadNodeConfig({ file: write(self), env: {} }).bootstrap.expect).toBe(1)
  })

  test('bytes with units, empty sections, anchors', () => {
    const text = `${minimal}limits: { valueBytesMax: 2 MiB }\nraft:\nstorage: { flushBytes: &a 65536, ballastBytes: *a }\n`
    const config = loadNodeConfig({ file: write(text), env: {} })
    expect(config.limits.valueBytesMax).toBe(2 << 20)
    expect(config.storage.ballastBytes).toBe(65_536)
  })

  test('storage.memoryBytes sizes the buffers that are not set explicitly', () => {
    const file = write(`${minimal}storage: { memoryBytes: 80Mi }\n`)
    expect(loadNodeConfig({ file, env: {} }).storage).toMatchObject({ flushBytes: 2 << 20 })
  })

  test('a flag wins over the environment, the environment over the file', () => {
    const file = write(
      `${minimal}raft: { electionTimeoutMs: 600 }\nlog: { level: warn }\nrpc: { bind: "127.0.0.1:1" }\n`,
    )
    const env = {
      BASE_KV_RPC_BIND: '127.0.0.1:2',
      BASE_KV_RAFT_ELECTION_TIMEOUT_MS: '700',
      BASE_KV_RAFT_LEASE: 'true',
      BASE_KV_LIMITS_VALUEBYTESMAX: '3 MiB',
      BASE_KV_CLUSTER_SEEDS: '127.0.0.1:3, 127.0.0.1:4',
      BASE_KV_BOOTSTRAP_EXPECT: '2',
      BASE_KV_LOG_LEVEL: '',
      BASE_KV_ENDPOINTS: 'elsewhere:1',
      BASE_KV_DATA: '/elsewhere',
    }
    const config = loadNodeConfig({ file, env, overrides: { 'rpc.bind': '127.0.0.1:3', dataDir: undefined } })
    expect(config.rpc.bind).toBe('127.0.0.1:3')
    expect(config.raft).toMatchObject({ electionTimeoutMs: 700, lease: true })
    expect(config.limits.valueBytesMax).toBe(3 << 20)
    expect(config.cluster.seeds).toEqual(['127.0.0.1:3', '127.0.0.1:4'])
    expect(config.log.level).toBe('warn')
  })

  test('without a file, from the environment alone', () => {
    const config = loadNodeConfig({ env: { BASE_KV_NODE_NAME: 'x', BASE_KV_DATADIR: '/tmp/x' } })
    expect([config.node.name, config.dataDir]).toEqual(['x', '/tmp/x'])
  })

  test('a non-loopback address is accepted with TLS and a secret, or with insecure', () => {
    for (const name of ['ca', 'cert', 'key']) writeFileSync(join(folder, name), '')
    const open = `${minimal}rpc: { bind: "0.0.0.0:7701", advertise: "n1.example:7701" }\n`
    const withTls = (env = {}) => loadNodeConfig({ file: write(`${open}tls: { ca: ca, cert: cert, key: key }\n`), env })
    const { tls } = withTls({ BASE_KV_CLUSTER_SECRET: 'known to the nodes' })
    expect(tls).toEqual({ ca: join(folder, 'ca'), cert: join(folder, 'cert'), key: join(folder, 'key') })
    expect(() => withTls()).toThrow('cluster.secret is not set')
    expect(withTls({ BASE_KV_INSECURE: 'true' }).cluster.secret).toBeNull()
    expect(loadNodeConfig({ file: write(open), env: { BASE_KV_INSECURE: 'true' } }).insecure).toBe(true)
  })

  test('the secrets that the manual shows are refused, also with insecure, unless they are being replaced', () => {
    const docs = new URL('../../../../docs/', import.meta.url)
    const shown = globSync('**/*.md', { cwd: docs }).flatMap((page) =>
      Array.from(readFileSync(new URL(page, docs), 'utf8').matchAll(/^ +secret: (\S+)/gm), ([, secret]) => secret!),
    )
    expect(shown).not.toEqual([])
    const load = (overrides: object) => () =>
      loadNodeConfig({ file: write(minimal), env: {}, overrides: { insecure: true, ...overrides } })
    for (const secret of [...shown, `${shown[0]},`, 'OLD,NEW'])
      expect(load({ 'cluster.secret': secret })).toThrow('cluster.secret is a placeholder')
    for (const secret of [`${shown[0]},known to the nodes`, `known to the nodes,${shown[0]}`])
      expect(load({ 'cluster.secret': secret })().cluster.secret).toBe(secret)
    expect(load({ 'cluster.secret': ',' })).toThrow('cluster.secret is empty')
    expect(load({ 'auth.nodeToken': shown[0] })).toThrow('auth.nodeToken is a placeholder')
  })

  test('every key of the schema reaches the configuration and has a variable of its own', () => {
    const config = loadNodeConfig({ file: write(minimal), env: {} }) as unknown as Record<
      string,
      Record<string, unknown>
    >
    for (const { key } of schema) {
      const [section = '', leaf] = key.split('.')
      if (section !== 'tls') expect(leaf === undefined ? config[section] : config[section]?.[leaf]).toBeDefined()
    }
    expect(new Set(schema.map(({ key }) => environmentName(key))).size).toBe(schema.length)
    expect(schema.map(defaultText)).not.toContain('')
  })
})

describe('an invalid file is rejected with position, problem and hint', () => {
  test.each<[string, string, string]>([
    [
      'unknown key',
      `${minimal}rpc:\n  bnd: 127.0.0.1:1\n`,
      'FILE:4:3: unknown key "rpc.bnd"; did you mean "rpc.bind"?',
    ],
    ['unknown section', `${minimal}clutser: {}\n`, 'FILE:3:1: unknown key "clutser"; did you mean "cluster"?'],
    [
      'key under the wrong section',
      `${minimal}node2: 1\n`.replace('node2: 1', 'rpc: { seeds: [] }'),
      'FILE:3:8: unknown key "rpc.seeds"; did you mean "cluster.seeds"?',
    ],
    [
      'nothing near',
      `${minimal}raft: { xyzzyplugh: 1 }\n`,
      'FILE:3:9: unknown key "raft.xyzzyplugh"; remove it, or use a key that is known below raft: tickMs, heartbeatIntervalMs, electionTimeoutMs, lease',
    ],
    [
      'dotted key',
      `${minimal}rpc.bind: 127.0.0.1:1\n`,
      'FILE:3:1: unknown key "rpc.bind"; write "rpc:" and, indented below it, "bind: ..."',
    ],
    ['key twice', `${minimal}node: { name: n2 }\n`, 'FILE:3:1: duplicate key "node"; keep one of the two'],
    [
      'alias and key',
      `${minimal}kvStoreConfig: { balanceConfig: { retryDelayMs: 100, retryDelayInMS: 100 } }\n`,
      'FILE:3:54: kvStoreConfig.balanceConfig.retryDelayInMS and kvStoreConfig.balanceConfig.retryDelayMs are the same key; ' +
        'keep kvStoreConfig.balanceConfig.retryDelayMs only',
    ],
    [
      'broken YAML',
      `${minimal}rpc: { bind: "x\n`,
      'FILE:4:1: this is not valid YAML: Missing closing "quote; fix the syntax at this position',
    ],
    [
      'an alias of nothing',
      `${minimal}kvStoreConfig: { attributes: { zone: *west } }\n`,
      'FILE:3:38: *west refers to &west, which is not defined earlier; put quotes around "*west" if it is ' +
        'meant as text',
    ],
    [
      'an alias of itself',
      `${minimal}kvStoreConfig: { attributes: &a { zone: *a } }\n`,
      'FILE:3:41: *a refers to &a, which contains it; put quotes around "*a" if it is meant as text',
    ],
    [
      'aliases of aliases',
      `${minimal}kvStoreConfig:\n  attributes:\n    a0: &a0 [x, x]\n${Array.from(
        { length: 12 },
        (_, i) => `    a${i + 1}: &a${i + 1} [*a${i}, *a${i}]\n`,
      ).join('')}`,
      'FILE:1:1: YAML aliases expand to too much data; replace the aliases with their values',
    ],
    [
      'not a map',
      '- a\n',
      'FILE:1:1: the file is ["a"]; allowed: a section with node, cluster, bootstrap, stores, plugins, ' +
        'dataDir, rpc, admin, tls, auth, insecure, raft, storage, kvStoreConfig, distWorkerConfig, distServiceConfig, ' +
        'inboxStoreConfig, inboxServiceConfig, retainStoreConfig, retainServiceConfig, limits, topics, log; ' +
        'write one "name: value" per line, indented below its section',
    ],
    [
      'section that is no section',
      `${minimal}rpc: 127.0.0.1:1\n`,
      'FILE:3:6: rpc is "127.0.0.1:1"; allowed: a section with bind, advertise; write one "name: value" per ' +
        'line, indented below its section',
    ],
    [
      'missing key',
      'node: { name: n1 }\n',
      'FILE:1:1: dataDir is missing; set it in the file, or BASE_KV_DATA_DIR in the environment',
    ],
    ['empty file', '', 'FILE:1:1: node.name is missing; set it in the file, or BASE_KV_NODE_NAME in the environment'],
    [
      'no value',
      `${minimal}log: { level: }\n`,
      'FILE:3:15: log.level is empty; allowed: debug, info, warn, error, silent; or omit it: the default is info',
    ],
    [
      'out of range',
      `${minimal}limits:\n  valueBytesMax: 4 MiB\n`,
      'FILE:4:18: limits.valueBytesMax is "4 MiB"; allowed: bytes from 1 to 3 MiB, such as 65536 or "4 MiB"; ' +
        'or omit it: the default is 1 MiB',
    ],
    [
      'not an integer',
      `${minimal}raft: { tickMs: 1.5 }\n`,
      'FILE:3:17: raft.tickMs is 1.5; allowed: an integer from 5 to 1000 (milliseconds, or with a unit such as 2s); or omit it: the default is 50',
    ],
    [
      'not a boolean',
      `${minimal}insecure: maybe\n`,
      'FILE:3:11: insecure is "maybe"; allowed: true or false; or omit it: the default is false',
    ],
    [
      'address without port',
      `${minimal}rpc: { bind: localhost }\n`,
      'FILE:3:14: rpc.bind is "localhost"; allowed: host:port, or "[ipv6]:port", with a port from 1 to 65535; ' +
        'or omit it: the default is 127.0.0.1:7701',
    ],
    [
      'a seed without a port',
      `${minimal}cluster: { seeds: "a" }\n`,
      'FILE:3:19: cluster.seeds is "a"; allowed: a list of distinct host:port addresses; or omit it: the ' +
        'default is []',
    ],
    [
      'seed twice',
      `${minimal}cluster: { seeds: ["a:1", "a:1"] }\n`,
      'FILE:3:19: cluster.seeds is ["a:1","a:1"]; allowed: a list of distinct host:port addresses; remove the ' +
        'duplicate',
    ],
    [
      'advertise everywhere',
      `${minimal}rpc: { advertise: "0.0.0.0:1" }\n`,
      'FILE:3:19: rpc.advertise is "0.0.0.0:1", which is a wildcard address; set it to a host name or address ' +
        'that the other nodes can reach',
    ],
    [
      'bind everywhere without advertise',
      `${minimal}insecure: true\nrpc: { bind: "[::]:1" }\n`,
      'FILE:4:14: rpc.bind is "[::]:1", a wildcard address, and rpc.advertise is not set; set rpc.advertise ' +
        'to a host:port that the other nodes can reach',
    ],
    [
      'reachable without TLS',
      `${minimal}rpc: { bind: "0.0.0.0:7701", advertise: "n1:7701" }\n`,
      'FILE:3:14: rpc.bind is "0.0.0.0:7701", a non-loopback address, but TLS is not configured; set tls.ca, ' +
        'tls.cert and tls.key, or allow plaintext with "insecure: true" (BASE_KV_INSECURE=true)',
    ],
    [
      'admin reachable without TLS',
      `${minimal}admin: { bind: "10.0.0.1:80" }\n`,
      'FILE:3:16: admin.bind is "10.0.0.1:80", a non-loopback address, but TLS is not configured; set tls.ca, ' +
        'tls.cert and tls.key, or allow plaintext with "insecure: true" (BASE_KV_INSECURE=true)',
    ],
    [
      'one port for two',
      `${minimal}admin: { bind: "127.0.0.1:7701" }\n`,
      'FILE:3:16: admin.bind and rpc.bind are both 127.0.0.1:7701; give one of them another port',
    ],
    [
      'TLS in part',
      `${minimal}tls: { ca: ca.pem }\n`,
      'FILE:3:12: tls.cert and tls.key are missing: tls requires ca, cert and key; set tls.cert and tls.key, ' +
        'or remove tls.ca',
    ],
    [
      'TLS file absent',
      `${minimal}tls: { ca: no.pem, cert: b, key: c }\n`,
      'FILE:3:12: tls.ca is "FOLDER/no.pem": no such file; name a readable PEM file',
    ],
    [
      'heartbeat too slow',
      `${minimal}raft: { heartbeatIntervalMs: 250 }\n`,
      'FILE:3:30: raft.electionTimeoutMs is 500, not longer than 2 × raft.heartbeatIntervalMs, 500; increase ' +
        'the election timeout or shorten the heartbeat interval, so that one lost heartbeat does not cause an ' +
        'election',
    ],
    [
      'tick too slow',
      `${minimal}raft: { tickMs: 200 }\n`,
      'FILE:3:17: raft.tickMs is 200, longer than raft.heartbeatIntervalMs, 100; shorten the tick or lengthen the heartbeat',
    ],
    [
      'expect not said',
      `${minimal}cluster: { seeds: ["127.0.0.1:7701", "b:1", "c:1"] }\n`,
      'FILE:3:19: bootstrap.expect is required when cluster.seeds is set; set bootstrap.expect to the initial ' +
        'number of nodes, such as 3, on each of them',
    ],
    [
      'an unknown store',
      `${minimal}stores: [kv]\n`,
      'FILE:3:9: stores is ["kv"]; allowed: a list of any of kv.store, dist.worker, inbox.store, ' +
        'retain.store; or omit it: the default is [kv.store, dist.worker, inbox.store, retain.store]',
    ],
    [
      'an attribute that is no text',
      `${minimal}kvStoreConfig: { attributes: { zone: [7] } }\n`,
      'FILE:3:30: kvStoreConfig.attributes is {"zone":[7]}; allowed: a map of up to 32 names to strings of up ' +
        'to 256 characters; or omit it: the default is {}',
    ],
    [
      'a secret is not shown',
      `${minimal}cluster: { secret: "" }\n`,
      'FILE:3:20: cluster.secret is not shown here; allowed: a string of 1 to 256 characters; or omit it: the ' +
        'default is none',
    ],
  ])('%s', (_, text, message) => {
    expect(refusal(text)).toBe(message)
  })

  test('a missing file, a directory and a binary file', () => {
    const hint = 'specify a readable UTF-8 YAML file; docs/configuration.md has an example'
    expect(() => loadNodeConfig({ file: 'no/such.yaml', env: {} })).toThrow(
      'no/such.yaml: cannot be read: no such file',
    )
    mkdirSync(join(folder, 'sub'))
    expect(() => loadNodeConfig({ file: join(folder, 'sub'), env: {} })).toThrow(/cannot be read: it is a directory$/)
    expect(refusal(new Uint8Array([0xff, 0xfe, 0x00]))).toBe(`FILE: cannot be read: it is not UTF-8 text; ${hint}`)
  })

  test('wrong variables and flags are named', () => {
    expect(refusal(minimal, { BASE_KV_RAFT_TICK_MS: 'soon' })).toBe(
      'environment BASE_KV_RAFT_TICK_MS: raft.tickMs is "soon"; allowed: an integer from 5 to 1000 (milliseconds, or with a unit such as 2s); or omit ' +
        'it: the default is 50',
    )
    expect(refusal(minimal, { BASE_KV_RPC_BINDD: '127.0.0.1:1' })).toBe(
      'environment BASE_KV_RPC_BINDD: unknown setting; did you mean BASE_KV_RPC_BIND?',
    )
    expect(refusal(minimal, { BASE_KV_DATA_DIR: '/a', BASE_KV_DATADIR: '/b' })).toBe(
      'environment BASE_KV_DATADIR: dataDir is set twice, here and as BASE_KV_DATA_DIR; keep BASE_KV_DATA_DIR only',
    )
    expect(refusal(minimal, {}, { 'rpc.bid': 1 })).toBe('command line: unknown key "rpc.bid"; did you mean "rpc.bind"?')
    expect(refusal(minimal, {}, { 'rpc.bind': 'x' })).toContain('command line: rpc.bind is "x"; allowed: host:port')
  })
})

test('docs/configuration.md names every key', () => {
  const page = readFileSync(new URL('../../../../docs/configuration.md', import.meta.url), 'utf8')
  // Keys that every service section accepts are listed once.
  const listed = (key: string) => key.replace(/^\w+Config(?=\.(attributes|balanceConfig))/, 'kvStoreConfig')
  for (const { key } of schema) expect(page).toContain(`\`${listed(key)}\``)
})
