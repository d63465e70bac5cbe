/** The same get and put over HTTP and as unary gRPC calls, to one node. */
import { once } from 'node:events'
import { Agent, type IncomingMessage, request } from 'node:http'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { openChannel, parseAddress } from '@base-kv/rpc'

export interface Calls {
  get(): Promise<unknown>
  put(): Promise<unknown>
  close(): void
}

const KEY = 'protocols'
const VALUE = Buffer.alloc(100, 'v')

export function httpCalls(admin: string): Calls {
  const agent = new Agent({ keepAlive: true })
  const call = async (method: string, body?: Buffer): Promise<void> => {
    const sent = request({ ...parseAddress(admin), path: `/kv/${KEY}`, method, agent }).end(body)
    const [response] = (await once(sent, 'response')) as [IncomingMessage]
    await once(response.resume(), 'end')
    if (response.statusCode !== 200) throw new KvError('InternalError', `${method} gave status ${response.statusCode}`)
  }
  return { get: () => call('GET'), put: () => call('PUT', VALUE), close: () => agent.destroy() }
}

export function unaryCalls(endpoint: string): Calls {
  const channel = openChannel(endpoint, {})
  const key = Buffer.from(KEY)
  return {
    get: () => channel.unary('/basekv.v1.KV/Get', v1.GetRequest.encode({ key }).finish()),
    put: () => channel.unary('/basekv.v1.KV/Put', v1.PutRequest.encode({ key, value: VALUE }).finish()),
    close: () => channel.close(),
  }
}
