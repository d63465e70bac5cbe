// Service discovery: instances register under a lease, and a consumer keeps a live list of them with a watch.
//   base-kv cluster up --detach
//   node examples/service-discovery/discovery.ts                  # in a built clone
//   node node_modules/base-kv/dist/examples/service-discovery.js  # in a project that has installed base-kv
import { decodeText, KvError, type Lease, openClient, type SnapshotClient } from 'base-kv/client'

const PREFIX = 'services/web/'
const endpoints = (process.env.BASE_KV_ENDPOINTS ?? '127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703').split(',')

/** The key stays for as long as this client renews the lease. */
async function register(client: SnapshotClient, name: string, address: string): Promise<Lease> {
  const lease = await client.lease({ ttlMs: 5_000 })
  await client.put(PREFIX + name, address, { lease })
  return lease
}

/** Yields the addresses of all instances, first as they are and then after each change. */
async function* discover(client: SnapshotClient): AsyncGenerator<string[]> {
  for (;;) {
    const instances = new Map<string, string>()
    let hasChanged = true
    try {
      for await (const { events, caughtUp } of client.watch({ prefix: PREFIX }, { initial: true }).pages()) {
        for (const event of events) {
          if (event.type === 'put') instances.set(decodeText(event.key), decodeText(event.value))
          else instances.delete(decodeText(event.key))
          hasChanged = true
        }
        if (!caughtUp || !hasChanged) continue
        hasChanged = false
        yield [...instances.values()].sort()
      }
      return
    } catch (error) {
      // After a gap, rebuild the list from scratch.
      if (!(error instanceof KvError && error.code === 'HistoryLost')) throw error
    }
  }
}

using consumer = openClient({ endpoints })
using first = openClient({ endpoints })
using second = openClient({ endpoints })
const updates = discover(consumer)
const report = async (what: string) => console.log(`${what}: ${JSON.stringify((await updates.next()).value)}`)

await report('at the start')
const lease = await register(first, 'web-1', '10.0.0.1:80')
await report('web-1 registered')
await register(second, 'web-2', '10.0.0.2:80')
await report('web-2 registered')
await lease.release()
await report('web-1 shut down')
// Closing the client stops the renewals, as a crash would.
second.close()
await report('web-2 crashed')
