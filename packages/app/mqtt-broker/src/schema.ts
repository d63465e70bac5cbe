/**
 * The broker's settings. It generates the table in docs/mqtt-broker.md. The settings for reaching the cluster are at the top
 * level, which gives them the environment variables of the other commands.
 */
import { schema as nodeSchema, type SettingSpec } from '@base-kv/config'
import { IN_FLIGHT_DEFAULT } from '@base-kv/mqtt-engine'

export const PAGE = 'docs/mqtt-broker.md'

const DAY_MS = 86_400_000

const path = (key: string, about: string): SettingSpec => ({ key, type: { kind: 'path' }, default: null, about })

const bind = (key: string, about: string, defaultText = 'none'): SettingSpec => ({
  key,
  type: { kind: 'address', unspecified: true },
  default: null,
  defaultText,
  about,
})

const integer = (key: string, [min, max]: readonly [number, number], initial: number, about: string): SettingSpec => ({
  key,
  type: { kind: 'integer', min, max },
  default: initial,
  about,
})

const name = {
  kind: 'text',
  pattern: /^[\w.-]{1,128}$/,
  allowed: '1 to 128 letters, digits, ".", "_" and "-"',
} as const

export const brokerSchema: readonly SettingSpec[] = [
  {
    key: 'endpoints',
    type: { kind: 'addresses' },
    default: ['127.0.0.1:7701', '127.0.0.1:7702', '127.0.0.1:7703'],
    about: 'gRPC addresses of one or more nodes. The others are discovered.',
  },
  path('tls.ca', "PEM file of the cluster's CA. Setting it makes the broker connect to the nodes over TLS."),
  path('tls.cert', "PEM file of the broker's client certificate for the cluster."),
  path('tls.key', 'PEM file of the key of `tls.cert`.'),
  path('tls.passphraseFile', 'File whose first line is the passphrase of `tls.key`, if that is encrypted.'),
  {
    key: 'token',
    type: { kind: 'text', pattern: /^\s*[!-~]+\s*$/, allowed: 'printable ASCII characters without spaces' },
    default: null,
    secret: true,
    about: 'Bearer token for a cluster with access control.',
  },
  path('tokenFile', 'File that holds the token, used if `token` is not set. It is reloaded when it changes.'),
  {
    key: 'insecure',
    type: { kind: 'boolean' },
    default: false,
    about:
      'Allows a listener on a non-loopback address without users or required client certificates. Anyone who can reach it can then use every topic.',
  },
  {
    key: 'mqtt.id',
    type: name,
    default: null,
    defaultText: "the host name and the first listener's port, such as `web1-1883`",
    about: 'Broker ID. It must be unique among the brokers of a tenant, and should stay the same across restarts.',
  },
  {
    key: 'mqtt.tenant',
    type: name,
    default: 'mqtt',
    about:
      'The namespace for the data of this broker. Brokers share sessions and messages only if they have the same tenant.',
  },
  bind('mqtt.tcp.bind', 'Listen address for MQTT over TCP.', '127.0.0.1:1883 if no other listener is set'),
  bind('mqtt.tls.bind', 'Listen address for MQTT over TLS.'),
  bind('mqtt.ws.bind', 'Listen address for MQTT over WebSocket.'),
  bind('mqtt.wss.bind', 'Listen address for MQTT over WebSocket with TLS.'),
  path('mqtt.tls.cert', 'PEM file of the certificate chain for the `tls` and `wss` listeners.'),
  path('mqtt.tls.key', 'PEM file of the key of `mqtt.tls.cert`.'),
  path('mqtt.tls.passphraseFile', 'File whose first line is the passphrase of `mqtt.tls.key`, if that is encrypted.'),
  path(
    'mqtt.tls.ca',
    "PEM file of the CAs that sign the clients' certificates. The `tls` and `wss` listeners then ask each client for a certificate.",
  ),
  {
    key: 'mqtt.tls.clientCertificate',
    type: { kind: 'choice', of: ['required', 'optional'] },
    default: 'required',
    about:
      'If `optional`, a client may connect without a certificate, for example with a password. Applies only if `mqtt.tls.ca` is set.',
  },
  {
    key: 'mqtt.origins',
    type: {
      kind: 'list',
      pattern: /^(?:\*|[a-z][a-z\d+.-]*:\/\/[^\s/*A-Z]+)$/,
      allowed: 'a list of lower-case origins without a path, such as https://app.example.com, or "*"',
    },
    default: null,
    defaultText: 'all origins if every client needs a password or token; otherwise only local ones',
    about: 'The origins of the web pages that may open a WebSocket connection.',
  },
  path(
    'mqtt.usersFile',
    'YAML file of users and their permissions. Without it, every client may use every topic, so a listener on a non-loopback address requires client certificates or `insecure`.',
  ),
  bind(
    'mqtt.admin.bind',
    'Listen address for `/healthz`, `/readyz` and `/metrics`, over HTTP without authentication.',
    "127.0.0.1, with the first listener's port + 390",
  ),
  {
    ...integer(
      'mqtt.queueMax',
      [1, 1_000_000],
      0,
      "Messages that a persistent session's queue always accepts. It accepts more, unless `mqtt.dropOldest` is set. If you set this value, it is the limit for a client that has been away for 10 minutes. Use the same value on every broker.",
    ),
    default: null,
    defaultText: "the cluster's `inboxStoreConfig.queueMax`",
  },
  {
    key: 'mqtt.dropOldest',
    type: { kind: 'boolean' },
    default: false,
    about: 'When a queue is full, drop the oldest message instead of the newest.',
  },
  integer(
    'mqtt.inFlightMax',
    [1, 65_535],
    IN_FLIGHT_DEFAULT,
    'The maximum number of unacknowledged QoS 1 and 2 messages that the broker sends to an MQTT 3 client. A Mosquitto bridge drops messages if this exceeds its `max_inflight_messages`. An MQTT 5 client states its own limit.',
  ),
  integer(
    'mqtt.sessionExpiryMs',
    [0, 3_650 * DAY_MS],
    0,
    'Delete the session of a client that stays disconnected this long, rounded up to seconds. It also caps the interval that an MQTT 5 client asks for. 0 means no limit.',
  ),
  integer(
    'mqtt.keepAliveMaxMs',
    [0, 65_535_000],
    0,
    'The longest keep-alive interval of an MQTT 5 client, rounded up to seconds. 0 means no limit.',
  ),
  {
    key: 'mqtt.disconnectOnRefusal',
    type: { kind: 'boolean' },
    default: false,
    about:
      'Disconnect an MQTT 3 client over every refused message, also one that is denied or has QoS 0, and over a filter that exceeds a limit.',
  },
  integer(
    'mqtt.heartbeatMs',
    [100, 600_000],
    2_000,
    'The time between heartbeats. If a broker misses three, the others treat it as dead and publish the wills of its clients. Use the same value on every broker.',
  ),
  {
    key: 'mqtt.sharedSubscriptions',
    type: { kind: 'boolean' },
    default: true,
    about: 'Enables `$share` and `$oshare` filters. Use the same value on every broker.',
  },
  integer(
    'mqtt.connectionsMax',
    [1, 10_000_000],
    100_000,
    'The maximum number of connections. Further ones are closed at once. The broker uses a lower maximum if its limit on open files (`ulimit -n`) requires it.',
  ),
  integer(
    'mqtt.pendingConnectionsMax',
    [1, 1_000_000],
    1_000,
    'The maximum number of connections that have not sent CONNECT yet. When another arrives, the broker closes the oldest of them.',
  ),
  integer(
    'mqtt.connectTimeoutMs',
    [100, 600_000],
    10_000,
    'How long a new connection may take to send CONNECT, including its TLS and WebSocket handshakes.',
  ),
  integer(
    'mqtt.drainTimeoutMs',
    [100, 3_600_000],
    60_000,
    'The broker disconnects a client that has stopped reading: one whose socket takes no bytes, and that acknowledges no message, for this long and for one and a half of its keep-alive intervals.',
  ),
  ...nodeSchema.filter(({ key }) => key === 'log.level'),
]
