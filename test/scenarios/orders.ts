/** A shop: each order is a `transact` call that updates random stock keys. The bystander uses keys between those. */
import { type SnapshotClient, decodeText, type SpanTx } from '@base-kv/client/internal'
import {
  Callers,
  type Case,
  connect,
  figuresOf,
  type Measured,
  padded,
  rateOf,
  simulated,
  sleep,
  startCluster,
  times,
} from './scenario.ts'

const STOCK_KEYS = 4_000
/** The time that an order spends between its reads and its commit. */
const WORK_MS = 50
const WARM_UP_MS = 1_000
/** The allocator hands out IDs in blocks, so one order in this many calls it. */
const IDS_PER_BLOCK = 50
/** Orders of up to 12 keys mostly have none in common, so they must reach this share of the rate of callers that never conflict. */
const PARALLEL_SHARE_MIN = 0.25
/** The bystander shares no key with an order, so it must not wait for several of them. */
const BYSTANDER_MS_MAX = 2 * WORK_MS

interface Shop {
  readonly callers: number
  readonly keys: number
  readonly seconds: number
  readonly allocatesIds?: boolean
}

async function increment(tx: SpanTx, key: string): Promise<void> {
  tx.put(key, String(Number(decodeText(await tx.get(key)) ?? 0) + 1))
}

async function sumOf(client: SnapshotClient, prefix: string): Promise<number> {
  let sum = 0
  for await (const { key, value } of client.scan({ prefix }))
    if (decodeText(key).endsWith('/sold')) sum += Number(decodeText(value))
  return sum
}

async function sell({ callers, keys, seconds, allocatesIds }: Shop): Promise<Measured> {
  const cluster = await startCluster()
  const [shop, other] = [await connect(cluster), await connect(cluster)]
  const someItem = (): string => `stock/${padded(cluster.random.below(STOCK_KEYS))}`
  const [orders, bystander] = [new Callers(), new Callers()]
  let [sold, begun] = [0, 0]
  const order = async (): Promise<void> => {
    const items = new Set(times(keys, someItem))
    let needsIds = allocatesIds && begun++ % IDS_PER_BLOCK === 0
    await shop.transact(async (tx) => {
      await Promise.all([...items].map((item) => increment(tx, `${item}/sold`)))
      if (needsIds)
        await bystander.measure('the allocator', () => shop.transact((own) => increment(own, `${someItem()}/ids`)))
      needsIds = false
      await sleep(WORK_MS)
    })
    sold += items.size
  }
  bystander.repeat('a transaction', () => other.transact((tx) => increment(tx, `${someItem()}/views`)), 50)
  bystander.repeat('a put', () => other.put(`${someItem()}/price`, '1'), 50)
  for (let caller = 0; caller < callers; caller++, await sleep(WORK_MS / callers)) orders.repeat('an order', order)
  await sleep(WARM_UP_MS)
  const rate = await rateOf(
    () => orders.succeeded,
    () => sleep(1_000 * seconds),
  )
  await Promise.all([orders.stop(), bystander.stop()])
  if ((await sumOf(shop, 'stock/')) !== sold) orders.fail('the stock does not match the orders')
  const rateMin = keys <= 12 ? (PARALLEL_SHARE_MIN * callers * 1_000) / WORK_MS : 0
  return { ...figuresOf(orders, bystander), rate, unit: 'orders/s', rateMin, slowestMsMax: BYSTANDER_MS_MAX }
}

export const orders: Case[] = [
  ...[32, 64].flatMap((callers) =>
    [1, 8, 12, 100].map((keys) =>
      simulated(`orders/${callers}-callers/${keys}-keys`, () => sell({ callers, keys, seconds: keys === 1 ? 1 : 4 })),
    ),
  ),
  simulated('orders/id-allocator', () => sell({ callers: 32, keys: 12, seconds: 4, allocatesIds: true })),
]
