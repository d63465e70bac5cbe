/** The MQTT brokers of the cluster, and what their tenants store. */
import { KvError } from '@base-kv/base'
import { endpoint } from './endpoint.ts'
import { HttpError } from './problem.ts'
import { flag, integer, listOf, named, orNull, record, text, word } from './schema.ts'

const DEFAULT_TENANT = 'mqtt'
const PAGE_DEFAULT = 100
const PAGE_MAX = 1_000

const broker = named(
  'MqttBroker',
  record({
    id: text('Broker ID, unique in the tenant'),
    tenant: text('Tenant'),
    state: word<'up' | 'down' | 'stopped'>('up, down, or stopped for an hour after a graceful shutdown'),
    version: text('Release of the broker'),
    listeners: listOf(text('Listen address, such as tcp://127.0.0.1:1883')),
    clients: integer('Connected clients, as of the last heartbeat'),
    startedMs: integer("Unix time at which the broker started, on the broker's clock"),
    heartbeatAgeMs: integer('Time since a node received the last heartbeat'),
  }),
)

const count = named(
  'BoundedCount',
  record({
    count: integer('The number counted'),
    isComplete: flag('False if counting ended at a limit or an unavailable range, so that there may be more'),
  }),
)

const tenantCounts = named('MqttTenant', record({ tenant: text('Tenant'), sessions: count, retainedTopics: count }))

const clientFields = {
  client: text('Client ID'),
  tenant: text('Tenant'),
  broker: text('The broker of its last connection'),
  state: word<'connected' | 'offline' | 'unknown'>('connected, offline, or unknown if that broker cannot be asked'),
  session: word<'clean' | 'persistent'>('clean or persistent'),
  connection: orNull(
    record({
      address: text('host:port of the client, or of a proxy in front of the broker'),
      transport: text('tcp, tls, ws or wss'),
      user: orNull(text('User name; null for an anonymous client')),
      protocol: text('MQTT version: 3.1, 3.1.1 or 5'),
      connectedMs: integer("Unix time at which it connected, on the broker's clock"),
      inFlight: integer('Messages that were sent and are not yet acknowledged'),
      buffered: integer("Messages that wait in the broker's memory"),
    }),
  ),
}

const clientPage = named(
  'MqttClientPage',
  record({
    clients: listOf(record(clientFields)),
    next: orNull(text('The `after` of the next page; null on the last page. Any page can be short or empty')),
  }),
)

const client = named(
  'MqttClient',
  record({
    ...clientFields,
    subscriptions: listOf(record({ filter: text('Topic filter'), qos: integer('Granted QoS') })),
    subscriptionCount: integer('The number of subscriptions. The list of a clean session ends at 256 KiB'),
    queue: orNull(
      record({
        messages: integer('Queued messages, including those in flight'),
        capacity: integer('The number that the queue always accepts. A backlog exceeds it'),
        dropped: integer('Messages dropped because the queue was full'),
      }),
    ),
  }),
)

function pageSize(limit: string): number {
  if (/^[1-9]\d*$/.test(limit) && Number(limit) <= PAGE_MAX) return Number(limit)
  throw new KvError('BadRequest', `limit "${limit}" is not an integer from 1 to ${PAGE_MAX}`, {
    hint: 'for more clients, pass the `next` of each page as `after`',
  })
}

export const mqttEndpoints = [
  endpoint({
    method: 'GET',
    path: '/mqtt/brokers',
    operationId: 'listMqttBrokers',
    about: 'List the MQTT brokers, sorted by tenant and ID.',
    answers: listOf(broker),
    handle: (node) => node.mqtt().brokers(),
  }),

  endpoint({
    method: 'DELETE',
    path: '/mqtt/brokers',
    operationId: 'forgetMqttBroker',
    about: 'Remove a down or stopped MQTT broker from the list, until it runs again. Returns 409 if it is up.',
    needs: ['broker'],
    takes: ['tenant'],
    answers: broker,
    async handle(node, { broker: id, tenant = DEFAULT_TENANT }) {
      const namesakes = node
        .mqtt()
        .brokers()
        .filter((one) => one.id === id)
      const found = namesakes.find((one) => one.tenant === tenant)
      if (!found) {
        const hint = namesakes[0] ? `its tenant is ${namesakes[0].tenant}` : 'see `base-kv mqtt list`'
        throw new KvError('NotFound', `tenant ${tenant} has no MQTT broker ${id}`, { hint })
      }
      if (found.state === 'up') {
        throw new HttpError(409, 'BadRequest', `MQTT broker ${id} is up`, {
          hint: 'stop it first; a broker that has just failed is listed as down within 15 seconds',
        })
      }
      await node.mqtt().forget(tenant, id)
      return found
    },
  }),

  endpoint({
    method: 'GET',
    path: '/mqtt/tenants',
    operationId: 'listMqttTenants',
    about: 'Count the persistent sessions and retained topics of the first eight tenants with a listed broker.',
    answers: listOf(tenantCounts),
    handle: (node) => node.mqtt().tenants(),
  }),

  endpoint({
    method: 'GET',
    path: '/mqtt/clients',
    operationId: 'listMqttClients',
    about: 'List one page of the MQTT clients that are connected to any broker, sorted by client ID.',
    takes: ['tenant', 'after', 'limit'],
    answers: clientPage,
    handle: (node, { tenant = DEFAULT_TENANT, after = '', limit = `${PAGE_DEFAULT}` }) =>
      node.mqtt().clients(tenant, after, pageSize(limit)),
  }),

  endpoint({
    method: 'GET',
    path: '/mqtt/client',
    operationId: 'getMqttClient',
    about: 'Describe an MQTT client: its connection at any broker, its subscriptions and its queue.',
    needs: ['client'],
    takes: ['tenant'],
    answers: client,
    handle: (node, { client: id, tenant = DEFAULT_TENANT }) => node.mqtt().client(tenant, id),
  }),

  endpoint({
    method: 'DELETE',
    path: '/mqtt/client/connection',
    operationId: 'disconnectMqttClient',
    about:
      'Close the connection of an MQTT client, and return the client as it was. Returns 404 if it is not connected.',
    needs: ['client'],
    takes: ['tenant'],
    answers: client,
    handle: (node, { client: id, tenant = DEFAULT_TENANT }) => node.mqtt().disconnect(tenant, id),
  }),
]
