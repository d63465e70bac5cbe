import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from '@jest/globals'
import { loadNodeConfig } from '@base-kv/daemon'
import { clientLog } from '@base-kv/rpc'
import { loadBrokerConfig } from '../src/config.ts'
import { exposureWarnings } from '../src/exposure.ts'
import { createMetrics } from '../src/metrics.ts'
import { isLocalOrigin } from '../src/websocket.ts'

const folder = mkdtempSync(join(tmpdir(), 'broker-config-'))
const file = join(folder, 'broker.yaml')
const page = readFileSync(new URL('../../../../docs/mqtt-broker.md', import.meta.url), 'utf8')
afterAll(() => rmSync(folder, { recursive: true }))

function load(yaml: string, env = {}, overrides = {}) {
  writeFileSync(file, yaml)
  return loadBrokerConfig({ file, env, overrides })
}

test('by default a broker listens on loopback, under an ID of its host and port', () => {
  const config = loadBrokerConfig({ env: {} })
  expect(config).toMatchObject({
    id: `${hostname()}-1883`,
    listeners: [{ protocol: 'tcp', bind: '127.0.0.1:1883' }],
    adminBind: '127.0.0.1:2273',
  })
  expect(exposureWarnings(config)).toEqual([])
})

test('flags override the environment, which overrides the file', () => {
  const yaml = 'insecure: true\nmqtt: { id: file, tenant: file, sessionExpiryMs: 7d, ws: { bind: ":8080" } }'
  const env = { BASE_KV_MQTT_ID: 'env', BASE_KV_MQTT_TENANT: 'env', BASE_KV_MQTT_ORIGINS: 'https://a.example,*' }
  expect(load(yaml, env, { 'mqtt.id': 'flag' })).toMatchObject({
    id: 'flag',
    tenant: 'env',
    sessionExpiryMs: 7 * 86_400_000,
    origins: ['https://a.example', '*'],
    listeners: [{ protocol: 'ws', bind: '0.0.0.0:8080' }],
  })
})

test.each([
  ['mqtt:\n  userFile: x', /broker.yaml:2:3: unknown key "mqtt.userFile"/],
  ['mqtt: { usersFile: none.yaml }', /mqtt.usersFile is ".*none.yaml": no such file/],
  ['mqtt: { heartbeatMs: soon }', /mqtt.heartbeatMs is "soon"/],
  ['mqtt: { id: a/b }', /mqtt.id is "a\/b"/],
  ['mqtt: { origins: [https://a.example/] }', /mqtt.origins is/],
  ['mqtt: { wss: { bind: ":1" } }', /mqtt.wss.bind requires mqtt.tls.cert/],
  ['mqtt: { tls: { cert: broker.yaml } }', /mqtt.tls.cert is set, but no listener uses TLS/],
  ['mqtt: { tcp: { bind: ":1" }, ws: { bind: ":1" } }', /mqtt.ws.bind and mqtt.tcp.bind are both/],
  ['mqtt: { tcp: { bind: ":65500" } }', /mqtt.admin.bind is not set/],
  ['tls: { ca: broker.yaml }', /tls.ca requires a credential/],
  ['tls: { cert: broker.yaml }', /tls.cert requires tls.ca/],
  ['endpoints: []', /endpoints is empty/],
  ['token: two words', /token is not shown here/],
])('%j is refused', (yaml, message) => {
  expect(() => load(yaml)).toThrow(
    expect.objectContaining({ code: 'BadConfig', message: expect.stringMatching(message) }),
  )
})

test('a node and a broker can share an environment, and a misspelt variable is still refused', () => {
  const env = { BASE_KV_NODE_NAME: 'n1', BASE_KV_DATA_DIR: '/data', BASE_KV_MQTT_ID: 'b1', BASE_KV_ENDPOINTS: 'n1:1' }
  const warnings: string[] = []
  for (const loadConfig of [loadNodeConfig, loadBrokerConfig])
    loadConfig({ env, onWarning: (one) => warnings.push(one) })
  expect(warnings).toEqual([])
  expect(() => loadBrokerConfig({ env: { BASE_KV_MQTT_USER_FILE: 'x' } })).toThrow('BASE_KV_MQTT_USER_FILE')
})

const CERTIFICATE = 'cert: broker.yaml, key: broker.yaml'

test.each([
  ['tcp', 'tcp: { bind: ":1" }'],
  ['tcp', 'tcp: { bind: "[::]:1" }'],
  ['ws', 'tcp: { bind: "127.0.0.1:1" }, ws: { bind: "192.0.2.1:2" }'],
  ['tls', `tls: { bind: ":1", ${CERTIFICATE} }`],
  ['wss', `wss: { bind: ":1" }, tls: { ${CERTIFICATE}, ca: broker.yaml, clientCertificate: optional }`],
  ['tcp', `tcp: { bind: ":1" }, tls: { bind: ":2", ${CERTIFICATE}, ca: broker.yaml }`],
])('the %s listener needs users or insecure with %s', (protocol, listeners) => {
  expect(() => load(`mqtt: { ${listeners} }`)).toThrow(
    expect.objectContaining({
      code: 'BadConfig',
      message: expect.stringMatching(`mqtt.${protocol}.bind .* has no users`),
    }),
  )
  expect(load(`mqtt: { ${listeners}, usersFile: broker.yaml }`).usersFile).toBe(file)
  expect(load(`mqtt: { ${listeners} }`, { BASE_KV_INSECURE: 'true' }).usersFile).toBeNull()
})

test('a listener that requires client certificates needs no users', () => {
  expect(load(`mqtt: { tls: { bind: ":1", ${CERTIFICATE}, ca: broker.yaml } }`).clientCertificate).toBe('required')
})

test('a listener that receives passwords from the network without TLS causes a warning', () => {
  const listeners = `tcp: { bind: ":1" }, tls: { bind: ":2", ${CERTIFICATE} }`
  expect(exposureWarnings(load(`mqtt: { ${listeners}, usersFile: broker.yaml }`))).toEqual([
    expect.stringMatching(/mqtt.tcp.bind .* without TLS/),
  ])
})

test.each([
  ['http://localhost:3000', '127.0.0.1:8080', true],
  ['http://[::1]:3000', '127.0.0.1:8080', true],
  ['http://192.0.2.1:8080', '192.0.2.1:8080', true],
  ['http://192.0.2.2', '192.0.2.1:8080', false],
  ['http://rebound.example:8080', 'rebound.example:8080', false],
  ['http://localhost.example', '127.0.0.1:8080', false],
  ['null', '127.0.0.1:8080', false],
])('the origin %s at %s is local: %s', (origin, host, expected) => expect(isLocalOrigin(origin, host)).toBe(expected))

test('client text in the log is shortened and has no terminal controls', () => {
  const lines: unknown[] = []
  const log = clientLog({ warn: (_message: string, fields: unknown) => lines.push(fields) } as never)
  log.warn('denied', { client: 'a\u009b2J\u202e', topic: 'x'.repeat(1_000), user: undefined })
  expect(lines).toEqual([{ client: 'a\\u009b2J\\u202e', topic: `${'x'.repeat(256)}…` }])
})

test('a warning beyond the budget of the log is not formatted', () => {
  const log = clientLog({ warn() {} } as never)
  let reads = 0
  for (let at = 0; at < 50; at++) log.warn('full', { client: `c${at}` })
  log.warn('full', Object.defineProperty({}, 'client', { enumerable: true, get: () => `${reads++}` }))
  expect(reads).toBe(0)
})

test('the manual lists exactly the metrics', () => {
  const listed = [...page.matchAll(/^\| `((?:base_kv|process)_\w+)`/gm)].map(([, name]) => name)
  const names = createMetrics().registry.getMetricsAsArray()
  expect(new Set(listed)).toEqual(new Set(names.map(({ name }) => name)))
})
