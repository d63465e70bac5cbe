/**
 * The node configuration schema: types, ranges and defaults. It validates the file, environment and flags, and
 * generates docs/configuration.md.
 */
import { limits, DEFAULT_MEMORY_BYTES } from '@base-kv/base'
import { distDefaults } from '@base-kv/dist-worker'
import { inboxDefaults } from '@base-kv/inbox-store'
import { LIVE_FILTERS_MAX } from '@base-kv/pubsub'
import { defaultTopicLimits } from '@base-kv/topics'
import type { SettingSpec, SettingType } from './setting-spec.ts'
import { serviceSettings } from './service-settings.ts'

/** The stores that this version hosts. */
export const hostedStores: readonly string[] = ['kv.store', 'dist.worker', 'inbox.store', 'retain.store']
const NAME = /^[A-Za-z0-9](?:[A-Za-z0-9._-]{0,62}[A-Za-z0-9])?$/
const NAME_TEXT = 'a name of 1 to 64 letters, digits, ".", "_" and "-", beginning and ending with a letter or digit'
const KIB = 1024
const MIB = 1024 * KIB
const GIB = 1024 * MIB

export const schema: readonly SettingSpec[] = [
  {
    key: 'node.name',
    type: { kind: 'text', pattern: NAME, allowed: NAME_TEXT },
    default: null,
    required: true,
    requiredUnless: 'node.processes',
    defaultText: 'required, or the host name if `node.processes` is set',
    about: 'Name shown in tables and accepted by commands, such as n1. Must be unique in the cluster.',
  },
  {
    key: 'node.zone',
    type: { kind: 'text', pattern: NAME, allowed: NAME_TEXT },
    default: null,
    about:
      'Failure domain of this node, such as a rack or availability zone. The voters of every range are spread across zones.',
  },
  {
    key: 'node.machine',
    type: { kind: 'text', pattern: NAME, allowed: NAME_TEXT },
    default: null,
    defaultText: 'none, or `node.name` if `node.processes` is set',
    about:
      'Name of the machine, if several nodes share it. Machines in different zones need different names too. The voters of every range are spread across machines.',
  },
  {
    key: 'node.processes',
    type: { kind: 'integer', min: 1, max: 64, orWord: 'auto' },
    default: null,
    defaultText: '1',
    about:
      'Number of [nodes that this machine runs](deploy.md#several-nodes-per-machine). `auto` starts as many as fit, allowing two cores and 1 GiB of memory for each.',
    tradeOff:
      'A node serves requests on one core. Before you lower the number, decommission the nodes with the highest numbers.',
  },
  {
    key: 'cluster.name',
    type: { kind: 'text', pattern: NAME, allowed: NAME_TEXT },
    default: 'base-kv',
    about: 'Cluster name. Peers and data directories with a different cluster name are rejected.',
  },
  {
    key: 'cluster.seeds',
    type: { kind: 'addresses' },
    default: [],
    about: 'Addresses used to discover the cluster, retried indefinitely. The list may include this node.',
    tradeOff:
      'One seed is enough to join. A new cluster bootstraps only when a majority of the seeds respond, which ' +
      'prevents split brain. The seeds become the first voters; if one does not respond for a minute, another node ' +
      'can take its place. Use the same list on every node, ideally with three or more addresses, and list only nodes that exist.',
  },
  {
    key: 'cluster.secret',
    type: { kind: 'text', pattern: /^[^\0]{1,256}$/s, allowed: 'a string of 1 to 256 characters' },
    default: null,
    secret: true,
    about:
      'Shared secret that encrypts gossip. To change it without downtime, set it to `OLD,NEW`, then to `NEW,OLD`, ' +
      'then to `NEW`, where these stand for the two secrets, with a rolling restart after each step.',
  },
  {
    key: 'cluster.deadKeptMs',
    type: { kind: 'integer', min: 5_000, max: 86_400_000 },
    default: 60_000,
    about: 'How long the stores of a dead node stay in the landscape, marked as dead.',
    tradeOff: 'This does not affect when its replicas are replaced; the balancer rule `replaceDeadAfterMs` does.',
  },
  {
    key: 'bootstrap.expect',
    type: { kind: 'integer', min: 0, max: 64 },
    default: 1,
    defaultText: '1, but you must set it if `cluster.seeds` lists other nodes',
    about:
      'Number of empty nodes that bootstrap a new cluster. Must match on all of them. With 0, the node never starts a new cluster and can only join one.',
    tradeOff: 'These nodes become the voters of the first range, so use 3 or 5. You can add more nodes later.',
  },
  {
    key: 'stores',
    type: { kind: 'stores' },
    default: hostedStores,
    about:
      'Services hosted by this node: key-value data (`kv.store`), MQTT subscription routes (`dist.worker`), ' +
      'sessions and queues (`inbox.store`), and retained messages (`retain.store`).',
    tradeOff: 'Each has its own files and uses memory even when idle. At least one node must host `kv.store`.',
  },
  {
    key: 'plugins',
    type: { kind: 'plugins' },
    default: [],
    about:
      'Packages that register [custom balancers](reference/custom-balancers.md), resolved relative to the configuration file.',
    tradeOff: 'Their balancers stay disabled until listed in `balancers` or enabled at run time.',
  },
  {
    key: 'dataDir',
    type: { kind: 'path' },
    default: null,
    required: true,
    about: 'Data directory, created if missing. Each node needs its own.',
    tradeOff: 'Durability requires a disk that honours fsync.',
  },
  {
    key: 'rpc.bind',
    type: { kind: 'address', unspecified: true },
    default: '127.0.0.1:7701',
    about:
      'Listen address for gRPC (TCP) and gossip (UDP). A non-loopback address requires `tls` and `cluster.secret`, or `insecure: true`.',
  },
  {
    key: 'rpc.advertise',
    type: { kind: 'address', unspecified: false },
    default: null,
    defaultText: '`rpc.bind`',
    about: 'Address that peers and clients connect to, if it differs from the listen address. May be a host name.',
  },
  {
    key: 'admin.bind',
    type: { kind: 'address', unspecified: true },
    default: null,
    defaultText: '127.0.0.1:8091 (the port of `rpc.bind` plus 390)',
    about: 'Listen address of the admin HTTP API. A non-loopback address requires `tls` or `insecure: true`.',
    tradeOff:
      'Without `tls` or `auth.file`, any caller can administer the cluster. With `tls` the API uses HTTPS; see [Access](http-api.md#access).',
  },
  {
    key: 'admin.keys',
    type: { kind: 'boolean' },
    default: null,
    defaultText: 'not set',
    about:
      'Whether callers can [read and write keys](http-keys.md#who-can-reach-the-keys) through the admin port. If it is not set, callers on the same machine can. With `tls`, remote callers can too, provided that `rpc.bind` listens on every address that `admin.bind` does.',
    tradeOff: 'With `true` and without `tls`, anyone who can reach the admin port can read and write all keys.',
  },
  {
    key: 'admin.hostNames',
    type: { kind: 'list', pattern: /^[\w-]+(\.[\w-]+)*$/, allowed: 'host names without a port or wildcard' },
    default: [],
    about:
      'Without `auth.file`, the admin port [refuses a caller](http-api.md#access) that has no client certificate and uses an unknown public name in its `Host` header. List the names to accept, such as that of a [proxy](http-keys.md#behind-nginx).',
    tradeOff:
      'List only names that you control, because any web page served from such a name can administer the cluster, and read and write all keys.',
  },
  {
    key: 'tls.ca',
    type: { kind: 'path' },
    default: null,
    about: 'PEM file of the root or intermediate CAs that sign node and client certificates.',
    tradeOff:
      'Set `ca`, `cert` and `key` together. gRPC uses mutual TLS (mTLS): every caller needs a certificate from this CA, ' +
      'or a token from `auth.file`.',
  },
  {
    key: 'tls.cert',
    type: { kind: 'path' },
    default: null,
    about: "PEM file of this node's certificate. The `tls` files are reloaded when they change.",
  },
  { key: 'tls.key', type: { kind: 'path' }, default: null, about: "PEM file of this node's private key." },
  {
    key: 'tls.clientCert',
    type: { kind: 'path' },
    default: null,
    defaultText: '`tls.cert`',
    about: 'PEM file of the certificate with which this node connects to other nodes.',
    tradeOff: 'Needed if your CA does not issue one certificate for both servers and clients.',
  },
  { key: 'tls.clientKey', type: { kind: 'path' }, default: null, about: 'PEM file of the key of `tls.clientCert`.' },
  {
    key: 'tls.passphraseFile',
    type: { kind: 'path' },
    default: null,
    about: 'File whose first line is the passphrase of `tls.key` and `tls.clientKey`, if they are encrypted.',
  },
  {
    key: 'auth.file',
    type: { kind: 'path' },
    default: null,
    about: 'YAML file of users and their roles. Enables access control, and is reloaded when it changes.',
    tradeOff: 'Use the same file on every node. See [Security](security.md).',
  },
  {
    key: 'auth.nodeToken',
    type: { kind: 'text', pattern: /^[!-~]{16,256}$/, allowed: '16 to 256 printable ASCII characters without spaces' },
    default: null,
    secret: true,
    about: 'Shared token that grants the role `node`. Needed only for access control on loopback without TLS.',
  },
  {
    key: 'insecure',
    type: { kind: 'boolean' },
    default: false,
    about: 'Allows listening on a non-loopback address without TLS, or without `cluster.secret`.',
    tradeOff:
      'Without TLS, anyone who can reach the port can read and write all data. Without the secret, anyone can disrupt the cluster.',
  },
  {
    key: 'raft.tickMs',
    type: { kind: 'integer', min: 5, max: 1_000 },
    default: 50,
    about: 'Interval between Raft timer ticks.',
    tradeOff:
      'At most `raft.heartbeatIntervalMs`. Shorter ticks make timeouts more precise but use more CPU when idle.',
  },
  {
    key: 'raft.heartbeatIntervalMs',
    type: { kind: 'integer', min: 10, max: 10_000 },
    default: 100,
    about: 'Interval between heartbeats from a leader to its followers.',
    tradeOff:
      'Must be less than half the election timeout. A shorter interval tolerates more message loss but adds ' +
      'idle traffic.',
  },
  {
    key: 'raft.electionTimeoutMs',
    type: { kind: 'integer', min: 50, max: 60_000 },
    default: 500,
    about:
      'Minimum time without a heartbeat before a follower starts an election. Randomized up to twice this value. A busy node with a CPU limit below one core extends the timeout, to at most 2 s: with half a core, it waits twice as long.',
    tradeOff:
      'Detecting a failed leader takes about 1.3 times this value. Keep it above the longest expected ' +
      'process, disk or network stall to avoid needless elections.',
  },
  {
    key: 'raft.lease',
    type: { kind: 'boolean' },
    default: false,
    about: 'Enables lease reads (`--consistency lease`), which the leader serves without contacting a quorum.',
    tradeOff:
      'Saves a round trip, but assumes that clock rates differ by less than 25% over an election timeout and ' +
      'that no machine is suspended. Linearizable reads do not depend on clocks.',
  },
  {
    key: 'storage.memoryBytes',
    type: { kind: 'bytes', min: 16 * MIB, max: 4 * GIB },
    default: DEFAULT_MEMORY_BYTES,
    defaultText: '320 MiB, or [less](limits.md#memory) under a memory limit below 1 GiB',
    about:
      'Memory for the write buffers and caches of all stores. The busiest store gets about half. It is allocated as it is used.',
    tradeOff: 'More memory reduces the compaction work that writes cause, but lengthens the restart after a crash.',
  },
  {
    key: 'storage.flushAgeMs',
    type: { kind: 'integer', min: 1, max: 10_000 },
    default: limits.flushAgeMaxMs,
    about: 'Maximum time that applied writes stay in memory before they are flushed to the data files.',
    tradeOff:
      'Does not affect durability, which the Raft log provides. A longer time means fewer flushes and more ' +
      'log to replay at startup.',
  },
  {
    key: 'storage.flushBytes',
    type: { kind: 'bytes', min: 64 * KIB, max: limits.flushBytesMax },
    default: null,
    defaultText: '1/40 of `storage.memoryBytes`, at most 8 MiB',
    about: 'Size of buffered writes that triggers an early flush.',
    tradeOff: 'A larger buffer means fewer flushes under load. Each store may use twice this much memory.',
  },
  {
    key: 'storage.diskFreeBytesMin',
    type: { kind: 'bytes', min: 0, max: 1024 * GIB },
    default: limits.diskFreeBytesMin,
    about:
      'Writes fail with NoSpace when free disk space falls below this value or `storage.diskFreePercentMin`, whichever is ' +
      'larger. Reads and deletes continue.',
    tradeOff: 'If set too low, the disk can fill up, which stops the process.',
  },
  {
    key: 'storage.diskFreePercentMin',
    type: { kind: 'integer', min: 0, max: 50 },
    default: limits.diskFreePercentMin,
    about:
      'Percentage of the disk that must be free. Below it, writes fail with NoSpace and the balancers move replicas away. ' +
      'With 0, only `storage.diskFreeBytesMin` applies, as in a local cluster.',
    tradeOff: 'A lower value leaves less room for compaction, and less time to react before the disk is full.',
  },
  {
    key: 'storage.copyBytesPerSecond',
    type: { kind: 'bytes', min: 4 * MIB, max: 128 * MIB },
    default: 32 * MIB,
    about:
      'Rate at which each store of a busy node sends and receives replicas that move for balance or for a decommission. ' +
      'An idle node copies at up to 128 MiB/s. If you set this rate, backups and consistency checks use it too; otherwise they run at 8 MiB/s.',
    tradeOff: 'A higher rate fills a new node sooner, but slows requests meanwhile.',
  },
  {
    key: 'storage.repairBytesPerSecond',
    type: { kind: 'bytes', min: 4 * MIB, max: 128 * MIB },
    default: 40 * MIB,
    about:
      'Rate at which each store of a busy node sends and receives repairs, which are the replicas of ranges that lack a working voter. ' +
      'Repairs are never slower than other copies. If you have set a higher `storage.copyBytesPerSecond`, repairs therefore use that rate. ' +
      'If you have not set it, a low repair rate slows the other copies too, but not below 8 MiB/s.',
    tradeOff: 'A higher rate restores fault tolerance sooner, but slows requests meanwhile.',
  },
  {
    key: 'storage.ballastBytes',
    type: { kind: 'bytes', min: 0, max: GIB },
    default: 64 * MIB,
    about:
      'Size of a file that reserves disk space. If the disk fills up, delete the file so that the node can ' +
      'start and compact.',
    tradeOff: 'With 0, there is no such file.',
  },
  {
    key: 'storage.scrubBytesPerSecond',
    type: { kind: 'bytes', min: 64 * KIB, max: GIB },
    default: 8 * MIB,
    about: 'Rate at which each store verifies the checksums of its data files in the background.',
    tradeOff: 'A higher rate finds corruption sooner, at the cost of disk reads and CPU time.',
  },
  {
    key: 'storage.verifyAtStartBytesMax',
    type: { kind: 'bytes', min: KIB, max: 1024 * 1024 * GIB },
    default: 256 * MIB,
    about:
      'A store with at most this much data verifies all of it before it serves. A larger one verifies it in the background.',
    tradeOff:
      'A higher value finds corruption in larger stores before they serve, but adds a few seconds per GiB to each start.',
  },
  {
    key: 'storage.replicaCheckMs',
    type: { kind: 'integer', min: 1_000, max: 30 * 86_400_000 },
    default: 86_400_000,
    about: 'Interval between background consistency checks, which compare the replicas of each range.',
    tradeOff:
      'A shorter interval finds corruption sooner. Each check reads every replica in full. On a busy node, it uses ' +
      'at most 20% of the thread that serves requests.',
  },
  ...serviceSettings,
  {
    key: 'limits.valueBytesMax',
    type: { kind: 'bytes', min: 1, max: limits.valueBytesCeiling },
    default: limits.valueBytesMax,
    about: 'Maximum value size. Must match on every node.',
    tradeOff:
      'Capped at 3 MiB because default gRPC clients reject replies over 4 MiB. Large values add latency to ' +
      'other requests.',
  },
  {
    key: 'limits.memoryBytes',
    type: { kind: 'bytes', min: 1, max: 1024 * GIB },
    default: null,
    defaultText: "the container's memory limit, if any",
    about:
      'Total [memory](limits.md#memory) available to the node, which sizes its buffers and its number of open tables to fit. It must be at least 256 MiB. With `node.processes`, the nodes share it.',
    tradeOff: 'Set it if the node shares its container or machine, or runs on a small machine.',
  },
  {
    key: 'limits.liveFiltersMax',
    type: { kind: 'integer', min: 1, max: 10_000_000 },
    default: LIVE_FILTERS_MAX,
    about:
      'Maximum number of distinct topic filters for the connected clients of one MQTT broker. It also applies to any other subscriber of the gRPC service `Live`.',
    tradeOff: 'Nodes keep the filters in memory.',
  },
  {
    key: 'distWorkerConfig.groupMembersMax',
    type: { kind: 'integer', min: 1, max: 10_000 },
    default: distDefaults.groupMembersMax,
    about: 'Maximum number of members in a shared subscription, unless the broker sets a limit.',
    tradeOff: 'Joining or leaving a larger group takes more work.',
  },
  {
    key: 'distWorkerConfig.crowdReceivers',
    type: { kind: 'integer', min: 100, max: 10_000_000 },
    default: distDefaults.crowdReceivers,
    about:
      'Number of subscribers at which a topic filter qualifies for its own range, checked when a published ' +
      'topic matches it. Requires the `range-split` balancer for `dist.worker`, which is disabled by default.',
    tradeOff: 'A lower value isolates high-fan-out filters sooner but creates more ranges.',
  },
  {
    key: 'inboxStoreConfig.queueMax',
    type: { kind: 'integer', min: 1, max: 1_000_000 },
    default: inboxDefaults.queueMax,
    about:
      "Maximum number of messages in each of a session's two queues (QoS 0, and QoS 1 and 2), unless the " +
      'broker sets a limit. Brokers queue more. If you change this value, they do so only until the client has been ' +
      'away for 10 minutes.',
    tradeOff: 'A full queue drops messages. Longer queues use more disk and take longer to deliver on reconnect.',
  },
  {
    key: 'inboxStoreConfig.subscriptionsMax',
    type: { kind: 'integer', min: 1, max: 100_000 },
    default: inboxDefaults.subscriptionsMax,
    about: 'Maximum number of subscriptions per session, unless the broker sets a limit.',
  },
  {
    key: 'inboxStoreConfig.incomingMax',
    type: { kind: 'integer', min: 1, max: 65_535 },
    default: inboxDefaults.incomingMax,
    about: 'Maximum number of in-flight incoming QoS 2 packets per client.',
    tradeOff: 'The more packets are in flight, the more work each one takes.',
  },
  {
    key: 'topics.bytesMax',
    type: { kind: 'integer', min: 1, max: 8_192 },
    default: defaultTopicLimits.bytesMax,
    about: 'Maximum length of an MQTT topic or filter, in bytes. Must match on every node.',
  },
  {
    key: 'topics.levelsMax',
    type: { kind: 'integer', min: 1, max: 128 },
    default: defaultTopicLimits.levelsMax,
    about: 'Maximum number of levels in a topic or filter.',
    tradeOff: 'Deeper topics take longer to match.',
  },
  {
    key: 'topics.levelBytesMax',
    type: { kind: 'integer', min: 1, max: 8_192 },
    default: defaultTopicLimits.levelBytesMax,
    about: 'Maximum length of one topic level, in bytes.',
  },
  {
    key: 'log.level',
    type: { kind: 'choice', of: ['debug', 'info', 'warn', 'error', 'silent'] },
    default: 'info',
    about: 'Minimum severity to log. Logs go to standard output, one JSON object per line.',
  },
]

/** Describes a type's allowed values for error messages and docs. */
export function allowedText(type: SettingType): string {
  switch (type.kind) {
    case 'text':
    case 'list':
      return type.allowed
    case 'choice':
      return type.of.join(', ')
    case 'boolean':
      return 'true or false'
    case 'integer':
      return `an integer from ${type.min} to ${type.max}${type.orWord ? `, or ${type.orWord}` : ''}`
    case 'bytes':
      return `bytes from ${bytesText(type.min)} to ${bytesText(type.max)}, such as 65536 or "4 MiB"`
    case 'address':
      return 'host:port, or "[ipv6]:port", with a port from 1 to 65535'
    case 'addresses':
      return 'a list of distinct host:port addresses'
    case 'texts':
      return 'a map of up to 32 names to strings of up to 256 characters'
    case 'balancers':
      return 'a map of balancer names to optional rules, or a list of names'
    case 'plugins':
      return 'a list of distinct npm:<package>#<export> entries'
    case 'stores':
      return `a list of any of ${hostedStores.join(', ')}`
    case 'path':
      return 'a path'
  }
}

export function defaultText(spec: SettingSpec): string {
  if (spec.defaultText !== undefined) return spec.defaultText
  if (spec.required) return 'required'
  if (spec.default === null) return 'none'
  if (typeof spec.default === 'number' && spec.type.kind === 'bytes') return bytesText(spec.default)
  if (Array.isArray(spec.default)) return `[${spec.default.join(', ')}]`
  return typeof spec.default === 'object' ? JSON.stringify(spec.default) : String(spec.default)
}

/** Uses a unit, as in `4 MiB`, only if the value is an exact multiple of it. */
function bytesText(bytes: number): string {
  for (const [unit, size] of [
    ['GiB', GIB],
    ['MiB', MIB],
    ['KiB', KIB],
  ] as const) {
    if (bytes >= size && bytes % size === 0) return `${bytes / size} ${unit}`
  }
  return String(bytes)
}
