/** sub, inbox, retain: what brokers of MQTT keep in the cluster. */
import { deserialize } from 'node:v8'
import { KvError, shellWord, toKvError } from '@base-kv/base'
import {
  allPages,
  type BrokerState,
  isCleanSession,
  isResumable,
  openBrokerState,
  routesOfSession,
  subscribedFilter,
} from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { showText } from '@base-kv/client/internal'
import { type ClientFlags, clientOptions } from '../client-options.ts'
import { escapeControls } from '../output/escape.ts'
import { parseFormat, print } from '../output/print.ts'
import { printWarning } from '../output/print-warning.ts'
import { type Cell, table } from '../output/table.ts'

interface BrokerFlags extends ClientFlags {
  readonly tenant: string
}

export async function subMatch(topic: string, flags: BrokerFlags): Promise<void> {
  const routes = await withState(flags, async ({ routes }) =>
    collect(
      allPages((from) => routes.match({ tenant: flags.tenant, topics: [topic], from })),
      (page) => (page.routes ?? []).flatMap(({ route }) => (route ? [route] : [])),
    ),
  )
  await printRows(flags, ['RECEIVER', 'FILTER', 'QOS', 'GROUP'], {
    json: routes.map(({ receiver, filter, qos, group }) => ({ receiver, filter, qos, group: group || null })),
    rows: routes.map(({ receiver, filter, qos, group }) => [receiver, filter, qos ?? 0, group]),
  })
}

export async function inboxList(flags: BrokerFlags): Promise<void> {
  const sessions = await withState(flags, async ({ inboxes }) =>
    collect(
      allPages((from) => inboxes.listSessions({ tenant: flags.tenant, from })),
      (page) => (page.sessions ?? []).filter(({ session }) => session && isResumable(session, Date.now())),
    ),
  )
  const all = sessions.map(({ client, session }) => sessionJson(client ?? '', session ?? {}))
  await printRows(flags, ['CLIENT', 'BROKER', 'LAST SEEN', 'SUBSCRIPTIONS', 'QUEUED', 'DROPPED'], {
    json: all,
    rows: all.map((one) => [one.client, one.broker, one.lastSeen, one.subscriptions, one.queued, one.dropped]),
  })
}

const tenantFlag = (tenant: string): string => (tenant === 'mqtt' ? '' : ` --tenant ${shellWord(tenant)}`)

async function findSession({ inboxes }: BrokerState, tenant: string, client: string) {
  const { session, subscriptions } = await inboxes.getSession({ tenant, client })
  if (session && !isCleanSession(session)) return { session, subscriptions: subscriptions ?? [] }
  if (session) {
    throw new KvError('NotFound', `client "${client}" has a clean session, which stores nothing`, {
      hint: `use \`base-kv mqtt client show CLIENT${tenantFlag(tenant)}\` or \`base-kv mqtt client disconnect CLIENT${tenantFlag(tenant)}\``,
    })
  }
  throw new KvError('NotFound', `client "${client}" has no session`, {
    hint: `list sessions with \`base-kv mqtt session list${tenantFlag(tenant)}\``,
  })
}

/** @returns false if a connection has taken the session meanwhile */
async function passOnJobs(
  client: string,
  found: v1.GetSessionReply.$Properties,
  state: BrokerState,
  flags: BrokerFlags,
): Promise<boolean> {
  const { passOnSessionJobs } = await import('@base-kv/mqtt-broker')
  const lost = await passOnSessionJobs(client, found, state, { ...(await clientOptions(flags)), tenant: flags.tenant })
  if (lost) printWarning(`${lost} of its jobs were dropped, because the queues of the other members are full`)
  return lost !== null
}

export async function inboxDel(client: string, flags: BrokerFlags): Promise<void> {
  const { tenant } = flags
  const format = parseFormat(flags.output)
  const { subscriptions, queued } = await withState(flags, async (state) => {
    const found = await findSession(state, tenant, client)
    const routes = routesOfSession(client, found, state.routes.incarnations)
    const version = found.session.version ?? null
    if (
      !(await passOnJobs(client, found, state, flags)) ||
      (await state.inboxes.delete({ tenant, client, version })).result === v1.InboxResult.CONFLICT
    ) {
      throw new KvError('TryLater', `client "${client}" has just reconnected; its session was not deleted`)
    }
    // The session is gone, so repeating the command would not help. Brokers remove a route that has no session.
    await state.routes.remove({ tenant, routes }).catch((thrown: unknown) => {
      printWarning(`its routes stay in dist.worker until a message matches them: ${toKvError(thrown).message}`)
    })
    return sessionJson(client, found.session)
  })
  await print(format, {
    json: { client, deleted: true, subscriptions, queued },
    table: () =>
      `deleted session ${escapeControls(client)} (subscriptions: ${subscriptions}, queued messages: ${queued})\n`,
    raw: () => '',
  })
}

export async function inboxShow(client: string, flags: BrokerFlags): Promise<void> {
  const reply = await withState(flags, (state) => findSession(state, flags.tenant, client))
  const session = sessionJson(client, reply.session)
  const filters = reply.subscriptions.map(({ filter, qos }) => ({
    filter: subscribedFilter(client, filter ?? ''),
    qos: qos ?? 0,
  }))
  const { lastSeen, queued, dropped } = session
  const broker = session.broker && ` at broker ${session.broker}`
  const state = lastSeen === null ? `is connected${broker}` : `was last seen${broker} at ${lastSeen}`
  await print(parseFormat(flags.output), {
    json: { ...session, subscriptions: filters },
    table: () =>
      `${escapeControls(`${client} ${state}`)}; ${queued} messages queued, ${dropped} dropped\n\n` +
      table(
        ['FILTER', 'QOS'],
        filters.map(({ filter, qos }) => [filter, qos]),
      ),
    raw: () => filters.map(({ filter }) => `${escapeControls(filter)}\n`).join(''),
  })
}

export async function retainList(filter: string, flags: BrokerFlags): Promise<void> {
  const messages = await withState(flags, async ({ retained }) =>
    collect(
      allPages((from) => retained.match({ tenant: flags.tenant, filter, from })),
      (page) => (page.messages ?? []).map(({ topic, packet }) => ({ topic: topic ?? '', payload: payloadOf(packet) })),
    ),
  )
  await printRows(flags, ['TOPIC', 'BYTES'], {
    json: messages.map(({ topic, payload }) => ({ topic, bytes: payload.length })),
    rows: messages.map(({ topic, payload }) => [topic, payload.length]),
  })
}

async function findRetained({ retained }: BrokerState, tenant: string, topic: string) {
  if (/[+#]/.test(topic)) {
    throw new KvError('BadRequest', `"${topic}" is a filter`, {
      hint: `\`base-kv mqtt retained list ${shellWord(topic)}${tenantFlag(tenant)}\` shows its topics`,
    })
  }
  const { messages } = await retained.match({ tenant, filter: topic })
  const [message] = messages ?? []
  if (!message) {
    throw new KvError('NotFound', `topic "${topic}" has no retained message`, {
      hint: `list retained topics with \`base-kv mqtt retained list${tenantFlag(tenant)}\``,
    })
  }
  return message
}

export async function retainDel(topic: string, flags: BrokerFlags): Promise<void> {
  const { tenant } = flags
  const format = parseFormat(flags.output)
  await withState(flags, async (state) => {
    await findRetained(state, tenant, topic)
    await state.retained.retain({ tenant, messages: [{ topic }] })
  })
  await print(format, {
    json: { topic, deleted: true },
    table: () => `deleted the retained message of ${escapeControls(topic)}\n`,
    raw: () => '',
  })
}

export async function retainGet(topic: string, flags: BrokerFlags): Promise<void> {
  const message = await withState(flags, (state) => findRetained(state, flags.tenant, topic))
  const payload = payloadOf(message.packet)
  // Like `get`, prints the bare value unless a format is requested.
  await print(parseFormat(flags.output, 'raw'), {
    json: { topic, payload: showText(payload) },
    table: () => table(['TOPIC', 'PAYLOAD'], [[topic, showText(payload)]]),
    raw: () => Buffer.concat([payload, Buffer.from('\n')]),
  })
}

function sessionJson(client: string, session: v1.Session.$Properties) {
  const { broker, detachedMs, subscriptions, qos0, qos12 } = session
  return {
    client,
    broker: broker ?? '',
    // When the client last connected, subscribed or left, since not every broker reports a disconnect. Null while
    // connected.
    lastSeen: detachedMs ? new Date(detachedMs).toISOString() : null,
    subscriptions: subscriptions ?? 0,
    queued: (qos0?.count ?? 0) + (qos12?.count ?? 0),
    dropped: (qos0?.dropped ?? 0) + (qos12?.dropped ?? 0),
  }
}

/** Brokers store packets in V8 serialization, which starts with this byte. Other encodings are returned whole. */
function payloadOf(packet: Uint8Array | null | undefined): Uint8Array {
  const bytes = packet ?? new Uint8Array()
  if (bytes[0] !== 0xff) return bytes
  try {
    const { payload } = deserialize(bytes) as { payload?: Uint8Array | string }
    return Buffer.from(payload ?? '')
  } catch {
    return bytes
  }
}

async function collect<Page, Item>(pages: AsyncIterable<Page>, itemsOf: (page: Page) => Item[]): Promise<Item[]> {
  const items: Item[] = []
  for await (const page of pages) for (const item of itemsOf(page)) items.push(item)
  return items
}

async function printRows(
  flags: BrokerFlags,
  header: readonly string[],
  { json, rows }: { readonly json: unknown; readonly rows: readonly (readonly Cell[])[] },
): Promise<void> {
  await print(parseFormat(flags.output), {
    json,
    table: () => table(header, rows),
    raw: () => rows.map((row) => `${row.map((cell) => escapeControls(String(cell ?? ''))).join('\t')}\n`).join(''),
  })
}

async function withState<T>(flags: BrokerFlags, work: (state: BrokerState) => Promise<T>): Promise<T> {
  const state = openBrokerState(await clientOptions(flags))
  try {
    return await work(state)
  } finally {
    state.close()
  }
}
