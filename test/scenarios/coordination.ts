/** A service that coordinates its instances with TTLs, leases, a lock, an election and a thousand watches. */
import { type SnapshotClient, decodeText } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import {
  Callers,
  type Case,
  connect,
  figuresOf,
  type Measured,
  rateOf,
  simulated,
  sleep,
  smallPuts,
  startCluster,
  times,
} from './scenario.ts'

const INSTANCES = 4
const WATCHES = 1_000
const WATCHED_KEYS = 100
const TTL_MS = 2_000

/** A session outlives its TTL while it is renewed, and ends once it is not. */
async function session(client: SnapshotClient, key: string): Promise<void> {
  const { revision } = await client.txn({ writes: [{ put: { key, value: '', ttlMs: TTL_MS } }] })
  for (let renewal = 0; renewal < 2; renewal++) {
    await sleep(0.6 * TTL_MS)
    if (!(await client.renew({ key, revision }))) throw new Error('it expired early')
  }
  await sleep(TTL_MS + 1_000)
  if (await client.get(key)) throw new Error('it did not expire')
}

/** @returns a function that runs while the caller holds something, and throws if another does too */
function exclusive(holdMs: number): () => Promise<void> {
  let holders = 0
  return async () => {
    const isShared = ++holders > 1
    await sleep(holdMs)
    holders--
    if (isShared) throw new Error('there were two holders')
  }
}

/** @returns the number of changes that each watch has delivered so far */
async function openWatches(clients: readonly SnapshotClient[], failures: Callers): Promise<number[]> {
  const counts = times(WATCHES, () => 0)
  await Promise.all(
    counts.map(async (_, at) => {
      const watch = clients[at % clients.length]!.watch({ key: `config/${at % WATCHED_KEYS}` })
      await watch.ready
      const follow = async (): Promise<void> => {
        for await (const { value } of watch) {
          if (Number(decodeText(value)) !== counts[at]! + 1) failures.fail('a watch repeated or skipped a change')
          counts[at] = Number(decodeText(value))
        }
      }
      follow().catch((thrown: unknown) => failures.fail(`a watch: ${String(thrown)}`))
    }),
  )
  return counts
}

async function coordinate(): Promise<Measured> {
  const cluster = await startCluster()
  const clients = await Promise.all(times(INSTANCES, () => connect(cluster)))
  const [handovers, others] = [new Callers(), new Callers()]
  const seen = await openWatches(clients, others)
  const bystander = smallPuts(await connect(cluster))
  const [holdLock, lead] = [exclusive(20), exclusive(500)]
  const leases = await Promise.all(clients.map((client) => client.lease({ ttlMs: TTL_MS })))
  for (const [at, client] of clients.entries()) {
    await client.put(`instances/${at}`, '', { lease: leases[at] })
    for (let user = 0; user < 5; user++)
      others.repeat('a session', (count) => session(client, `sessions/${at}/${user}/${count}`))
    handovers.repeat('the lock', async () => {
      const lock = await client.lock('lock')
      await holdLock().finally(() => lock.release())
    })
    const election = client.elect('leader')
    others.repeat('the election', async () => {
      await election.campaign(String(at))
      await lead().finally(() => election.resign())
    })
  }
  const written = times(WATCHED_KEYS, () => 0)
  others.repeat(
    'a change',
    (count) => clients[0]!.put(`config/${count % WATCHED_KEYS}`, String(++written[count % WATCHED_KEYS]!)),
    40,
  )

  const rate = await rateOf(
    () => handovers.succeeded,
    () => sleep(4_000),
  )
  await Promise.all([handovers.stop(), others.stop(), bystander.stop()])
  const missed = (): number => seen.reduce((sum, count, at) => sum + written[at % WATCHED_KEYS]! - count, 0)
  await until(() => missed() === 0, 5_000).catch(() => others.fail('a watch missed a change', missed()))
  await leases[0]!.release()
  const haveEnded = async (): Promise<boolean> => (await clients[0]!.count({ prefix: 'instances/' })) === INSTANCES - 1
  await others.measure('the leases', () => until('only the released lease has ended', haveEnded, 5_000))
  for (const failure of others.failures) handovers.fail(failure)
  return { ...figuresOf(handovers, bystander), rate, unit: 'locks/s' }
}

export const coordination: Case[] = [simulated('coordination', coordinate)]
