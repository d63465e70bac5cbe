import { silentLog as log } from '@base-kv/base'
import { LiveHub } from '@base-kv/pubsub'
import { type BidiStream, startRpcServer } from '@base-kv/rpc'

export function startNode({ bind = '127.0.0.1:0', filtersMax = 10 } = {}) {
  return startRpcServer({ bind, log, services: [new LiveHub({ filtersMax }, { log, nodes: () => [] }).service] })
}

/** A node whose side of each stream is played by `join`. */
export function startFakeNode(join: (call: unknown, stream: BidiStream) => void) {
  return startRpcServer({ bind: '127.0.0.1:0', log, services: [{ bidi: { '/basekv.v1.Live/Join': join } }] })
}
