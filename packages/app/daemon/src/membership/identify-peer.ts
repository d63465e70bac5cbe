import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from '@base-kv/rpc'

const TIMEOUT_MS = 3_000

/**
 * Asks a node which process it is and which stores it hosts, then closes the channel. The empty handshake is refused, so
 * it has no effect there, but a refusal still identifies its sender.
 * @returns null if no node answers in time
 */
export async function identifyPeer(channel: RpcChannel): Promise<v1.HelloReply | null> {
  try {
    return v1.HelloReply.decode(
      await channel.unary('/basekv.v1.Peer/Hello', new Uint8Array(0), { deadlineMs: TIMEOUT_MS }),
    )
  } catch {
    return null
  } finally {
    channel.close()
  }
}
