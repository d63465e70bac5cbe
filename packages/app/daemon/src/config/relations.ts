/** Validates constraints between settings. Each error points to a setting that can resolve it. */
import { configError, fileFault, isUnspecified, type Origin } from '@base-kv/config'
import { isLoopback, parseAddress } from '@base-kv/rpc'
import type { NodeConfig, TlsPaths } from './node-config.ts'

/** The manual shows these in place of a secret, so everyone knows them. */
const PLACEHOLDERS = ['replace-with-a-long-random-string', 'OLD', 'NEW']

/** Whether gossip is unencrypted on a network address. TLS does not cover it. */
export const lacksGossipSecret = ({ cluster, rpc }: Pick<NodeConfig, 'cluster' | 'rpc'>): boolean =>
  cluster.secret === null && !isLoopback(parseAddress(rpc.bind).host)

/** The entries of a list of secrets that are placeholders, and the others. */
export const sortSecrets = (secrets: string | null | undefined): { placeholder?: string[]; real?: string[] } =>
  Object.groupBy(secrets?.split(',').filter((secret) => secret.trim() !== '') ?? [], (secret) =>
    PLACEHOLDERS.includes(secret.trim()) ? 'placeholder' : 'real',
  )

/** @throws KvError BadConfig */
export function checkRelations(config: NodeConfig, origin: (key: string) => Origin, expectGiven: boolean): void {
  checkTimes(config, origin)
  checkAddresses(config, origin)
  checkAuth(config, origin)
  checkSecrets(config, origin)
  checkBootstrap(config, origin, expectGiven)
}

function checkTimes({ raft }: NodeConfig, origin: (key: string) => Origin): void {
  if (raft.tickMs > raft.heartbeatIntervalMs) {
    throw configError(
      firstGiven(origin, 'raft.tickMs', 'raft.heartbeatIntervalMs'),
      `raft.tickMs is ${raft.tickMs}, longer than raft.heartbeatIntervalMs, ${raft.heartbeatIntervalMs}`,
      'shorten the tick or lengthen the heartbeat',
    )
  }
  if (2 * raft.heartbeatIntervalMs >= raft.electionTimeoutMs) {
    throw configError(
      firstGiven(origin, 'raft.electionTimeoutMs', 'raft.heartbeatIntervalMs'),
      `raft.electionTimeoutMs is ${raft.electionTimeoutMs}, not longer than 2 × raft.heartbeatIntervalMs, ${2 * raft.heartbeatIntervalMs}`,
      'increase the election timeout or shorten the heartbeat interval, so that one lost heartbeat does not ' +
        'cause an election',
    )
  }
}

function checkAddresses(config: NodeConfig, origin: (key: string) => Origin): void {
  const { rpc, admin } = config
  if (rpc.bind === admin.bind) {
    throw configError(
      firstGiven(origin, 'admin.bind', 'rpc.bind'),
      `admin.bind and rpc.bind are both ${rpc.bind}`,
      'give one of them another port',
    )
  }
  if (!config.tls && !config.insecure) {
    for (const [key, bind] of [
      ['rpc.bind', rpc.bind],
      ['admin.bind', admin.bind],
    ] as const) {
      if (isLoopback(parseAddress(bind).host)) continue
      throw configError(
        origin(key),
        `${key} is "${bind}", a non-loopback address, but TLS is not configured`,
        'set tls.ca, tls.cert and tls.key, or allow plaintext with "insecure: true" (BASE_KV_INSECURE=true)',
      )
    }
  }
  if (rpc.advertise === null && isUnspecified(rpc.bind)) {
    throw configError(
      origin('rpc.bind'),
      `rpc.bind is "${rpc.bind}", a wildcard address, and rpc.advertise is not set`,
      'set rpc.advertise to a host:port that the other nodes can reach',
    )
  }
}

function checkAuth(config: NodeConfig, origin: (key: string) => Origin): void {
  const { auth, tls, rpc } = config
  if (!auth?.file && !auth?.nodeToken) return
  const key = auth.file === null ? 'auth.nodeToken' : 'auth.file'
  const refusal = (requirement: string, hint: string) =>
    configError(origin(key), `${key} requires ${requirement}`, hint)
  const isLocal = isLoopback(parseAddress(rpc.advertise ?? rpc.bind).host)
  if (!tls && !isLocal) throw refusal('TLS on a non-loopback address', 'set tls.ca, tls.cert and tls.key')
  if (!tls && auth.nodeToken === null) {
    throw refusal('a credential for the node itself', 'set tls.ca, tls.cert and tls.key, or auth.nodeToken')
  }
  if (lacksGossipSecret(config)) {
    throw refusal('cluster.secret, because TLS does not cover gossip', 'set the same cluster.secret on every node')
  }
}

function checkSecrets(config: NodeConfig, origin: (key: string) => Origin): void {
  const { auth, rpc, cluster, insecure } = config
  const randomHint =
    'use the same random string on every node, such as the output of `head -c 32 /dev/urandom | base64`'
  if (sortSecrets(auth?.nodeToken).placeholder)
    throw configError(origin('auth.nodeToken'), 'auth.nodeToken is a placeholder from the manual', randomHint)
  // Beside a real secret, the placeholder is being replaced, which takes three rolling restarts.
  const { placeholder, real } = sortSecrets(cluster.secret)
  if (cluster.secret !== null && !real) {
    throw configError(
      origin('cluster.secret'),
      `cluster.secret is ${placeholder ? 'a placeholder from the manual' : 'empty'}`,
      `${randomHint}; if other nodes run with the placeholder, change it in steps, as docs/configuration.md describes`,
    )
  }
  if (config.tls && !insecure && lacksGossipSecret(config)) {
    throw configError(
      origin('rpc.bind'),
      `rpc.bind is "${rpc.bind}", a non-loopback address, but cluster.secret is not set, and TLS does not cover gossip`,
      'set the same cluster.secret on every node and restart them all at once, or allow plaintext gossip with "insecure: true" (BASE_KV_INSECURE=true)',
    )
  }
}

function checkBootstrap(config: NodeConfig, origin: (key: string) => Origin, expectGiven: boolean): void {
  const { cluster, rpc } = config
  const self = rpc.advertise ?? rpc.bind
  if (expectGiven || cluster.seeds.every((seed) => seed === self)) return
  throw configError(
    origin('cluster.seeds'),
    'bootstrap.expect is required when cluster.seeds is set',
    'set bootstrap.expect to the initial number of nodes, such as 3, on each of them',
  )
}

/**
 * Requires the three main paths with any other, and each file to be readable.
 * @throws KvError BadConfig
 */
export function checkTls(
  paths: { readonly [Name in keyof TlsPaths]: string | null },
  origin: (key: string) => Origin,
): TlsPaths | null {
  const given = Object.entries(paths).filter((entry): entry is [string, string] => typeof entry[1] === 'string')
  const present = given.map(([name]) => `tls.${name}`)
  if (present.length === 0) return null
  const requireAll = (names: readonly (keyof TlsPaths)[], requirement: string, needing: readonly string[]): void => {
    const missing = names.filter((name) => !paths[name]).map((name) => `tls.${name}`)
    if (missing.length === 0 || needing.length === 0) return
    throw configError(
      origin(needing[0] as string),
      `${missing.join(' and ')} ${missing.length > 1 ? 'are' : 'is'} missing: ${requirement}`,
      `set ${missing.join(' and ')}, or remove ${needing.join(' and ')}`,
    )
  }
  requireAll(['ca', 'cert', 'key'], 'tls requires ca, cert and key', present)
  const ofClient = present.filter((key) => key.startsWith('tls.client'))
  requireAll(['clientCert', 'clientKey'], 'a client certificate requires both files', ofClient)
  for (const [name, path] of given) {
    const fault = fileFault(path)
    const hint = name === 'passphraseFile' ? 'name a readable file' : 'name a readable PEM file'
    if (fault) throw configError(origin(`tls.${name}`), `tls.${name} is "${path}": ${fault}`, hint)
  }
  return Object.fromEntries(given) as unknown as TlsPaths
}

/** The origin of the first key that was set explicitly. */
function firstGiven(origin: (key: string) => Origin, ...keys: readonly string[]): Origin {
  const origins = keys.map(origin)
  return origins.find(({ kind }) => kind !== 'default') ?? { kind: 'default' }
}
