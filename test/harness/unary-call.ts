/** Single gRPC calls to one node, without the validation, routing and retries of the client library. */
import type { Bytes } from '@base-kv/client/internal'
import { v1 } from '@base-kv/protocol'
import { openChannel } from '@base-kv/rpc'

export async function unaryCall(address: string, path: string, body: Uint8Array): Promise<Uint8Array> {
  const channel = openChannel(address, { stuckMs: 60_000 })
  try {
    return await channel.unary(path, body, { deadlineMs: 60_000 })
  } finally {
    channel.close()
  }
}

export function unaryPut(address: string, key: Bytes, value: Bytes): Promise<Uint8Array> {
  const request = v1.PutRequest.encode({ key: Buffer.from(key), value: Buffer.from(value) }).finish()
  return unaryCall(address, '/basekv.v1.KV/Put', request)
}
