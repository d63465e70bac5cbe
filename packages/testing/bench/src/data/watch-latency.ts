/** Time from sending a put to its arrival at each watcher. Both systems get one gRPC stream per watcher, on the leader. */
import { keyAfter } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { openChannel, type RpcChannel } from '@base-kv/rpc'
import { percentile } from '../statistics.ts'
import type { System } from '../system.ts'

export const WATCHERS = 1_000
const WARM_UP_MS = 1_000

/**
 * The watchers are spread over `keys` keys. The next put follows once all watchers of the last have it.
 * @returns p99 in ms
 */
export async function watchLatency(system: System, keys: number, seconds: number): Promise<number> {
  const channel = openChannel(new URL((await system.leader()).url).host, {})
  const keyOf = (number: number) => Buffer.from(`watched/${keys}/${number % keys}`)
  const failed = Promise.withResolvers<never>()
  const latencies: number[] = []
  let onMessage: (message: Buffer) => void = () => {}
  try {
    const established = Array.from({ length: WATCHERS }, (_, number) => {
      const first = Promise.withResolvers<void>()
      const take = (message: Buffer) => {
        first.resolve()
        onMessage(message)
      }
      ;(system.side === 'etcd' ? watchEtcd : watchOurs)(channel, keyOf(number), take).catch(failed.reject)
      return first.promise
    })
    await Promise.race([Promise.all(established), failed.promise])
    const fromMs = performance.now() + WARM_UP_MS
    for (let number = 0; performance.now() < fromMs + seconds * 1_000; number++) {
      const value = Buffer.from(`<event ${number}>`)
      const delivered = Promise.withResolvers<void>()
      const sentMs = performance.now()
      let left = WATCHERS / keys
      onMessage = (message) => {
        if (!message.includes(value)) return
        if (sentMs >= fromMs) latencies.push(performance.now() - sentMs)
        if (--left === 0) delivered.resolve()
      }
      // etcd's PutRequest has the same first two fields.
      await channel.unary(
        system.side === 'etcd' ? '/etcdserverpb.KV/Put' : '/basekv.v1.KV/Put',
        v1.PutRequest.encode({ key: keyOf(number), value }).finish(),
      )
      await Promise.race([delivered.promise, failed.promise])
    }
    return percentile(latencies, 0.99)
  } finally {
    channel.close()
  }
}

async function watchOurs(channel: RpcChannel, key: Buffer, onMessage: (message: Buffer) => void): Promise<void> {
  const request = v1.WatchRequest.encode({ span: { start: key, end: keyAfter(key) } }).finish()
  for await (const message of channel.serverStream('/basekv.v1.KV/Watch', request)) onMessage(message)
}

function watchEtcd(channel: RpcChannel, key: Buffer, onMessage: (message: Buffer) => void): Promise<void> {
  // The same bytes as etcd's { create_request: { key } }.
  const request = v1.WatchRequest.encode({ span: { start: key } }).finish()
  return new Promise((_, onEnd) => channel.bidi('/etcdserverpb.Watch/Watch', { onMessage, onEnd }).write(request))
}
