/** mqtt client list, show and disconnect. */
import { callAdmin, type Read } from '../call-admin.ts'
import type { ClientFlags } from '../client-options.ts'
import { whole } from '../command.ts'
import { escapeControls } from '../output/escape.ts'
import { parseFormat, print } from '../output/print.ts'
import { table } from '../output/table.ts'

type MqttClient = Read['/mqtt/client']
type ClientPage = Read['/mqtt/clients']

interface Flags extends ClientFlags {
  readonly tenant: string
}

interface ListFlags extends Flags {
  readonly limit?: string
  readonly after?: string
}

const PAGE_CLIENTS = 1_000
const LIST_HEADER = ['CLIENT', 'STATE', 'BROKER', 'SESSION', 'USER', 'ADDRESS', 'MQTT', 'SINCE']

export async function clientList(flags: ListFlags): Promise<void> {
  const format = parseFormat(flags.output)
  const limit = flags.limit === undefined ? Infinity : whole(flags.limit, '--limit', 1, 0xffff_ffff)
  const clients: ClientPage['clients'] = []
  for (let after: string | null = flags.after ?? ''; after !== null && clients.length < limit;) {
    const query = { tenant: flags.tenant, after, limit: `${Math.min(PAGE_CLIENTS, limit - clients.length)}` }
    const page: ClientPage = await callAdmin(flags, { path: '/mqtt/clients', query })
    clients.push(...page.clients)
    after = page.next
  }
  const rows = clients.map(({ client, state, broker, session, connection }) => {
    const since = connection && new Date(connection.connectedMs).toISOString()
    return [client, state, broker, session, connection?.user, connection?.address, connection?.protocol, since]
  })
  await print(format, {
    json: clients,
    table: () => table(LIST_HEADER, rows, { optional: ['SINCE', 'MQTT', 'ADDRESS'] }),
    raw: () => clients.map(({ client }) => `${escapeControls(client)}\n`).join(''),
  })
}

export async function clientShow(client: string, flags: Flags): Promise<void> {
  const format = parseFormat(flags.output)
  const found = await callAdmin(flags, { path: '/mqtt/client', query: { client, tenant: flags.tenant } })
  const rows = found.subscriptions.map(({ filter, qos }) => [filter, qos])
  await print(format, {
    json: found,
    table: () => `${factsOf(found)}\n${table(['FILTER', 'QOS'], rows)}`,
    raw: () => `${found.state}\t${escapeControls(found.broker)}\n`,
  })
}

export async function clientDisconnect(client: string, flags: Flags): Promise<void> {
  const format = parseFormat(flags.output)
  const query = { client, tenant: flags.tenant }
  const found = await callAdmin<MqttClient>(flags, { method: 'DELETE', path: '/mqtt/client/connection', query })
  await print(format, {
    json: found,
    table: () => `${escapeControls(`disconnected ${client} from broker ${found.broker}`)}\n`,
    raw: () => '',
  })
}

function factsOf({ client, broker, state, session, connection, subscriptionCount, queue }: MqttClient): string {
  const facts = {
    client,
    state: state === 'unknown' ? 'unknown, because its broker cannot be asked; see `base-kv mqtt list`' : state,
    broker,
    session,
    ...(connection && {
      address: `${connection.address} (${connection.transport})`,
      user: connection.user ?? '-',
      protocol: `MQTT ${connection.protocol}`,
      since: new Date(connection.connectedMs).toISOString(),
      'in flight': `${connection.inFlight}, and ${connection.buffered} waiting in the broker`,
    }),
    queue: queue ? `${describeLength(queue)}, ${queue.dropped} dropped` : 'none',
    subscriptions: state === 'unknown' && session === 'clean' ? 'unknown' : `${subscriptionCount}`,
  }
  return Object.entries(facts)
    .map(([name, value]) => `${`${name}:`.padEnd(15)}${escapeControls(value)}\n`)
    .join('')
}

const describeLength = ({ messages, capacity }: { readonly messages: number; readonly capacity: number }): string =>
  messages > capacity
    ? `a backlog of ${messages} messages (queueMax is ${capacity})`
    : `${messages} of ${capacity} messages`
