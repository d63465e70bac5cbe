/** The calls OpenSnapshot, ReadSnapshot, RenewSnapshot and CloseSnapshot. */
import { toKvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { CallContext, ServiceTable, UnaryHandler } from '@base-kv/rpc'
import type { GatewayRequest } from '@base-kv/server'
import { decodeRequest, requireKvStore } from '../kv-commands.ts'
import type { Scans } from '../scans.ts'
import type { Snapshots } from './snapshots.ts'

export function snapshotCalls(snapshots: Snapshots, scans: Scans): Pick<ServiceTable, 'unary' | 'serverStream'> {
  const unary =
    <T>(
      type: { decode(body: Uint8Array): T },
      run: (request: T, call: CallContext) => Promise<Uint8Array>,
    ): UnaryHandler =>
    (body, call, reply) => {
      requireKvStore(call.storeName())
      const request = decodeRequest(() => type.decode(body))
      run(request, call).then(
        (response) => reply(null, response),
        (thrown: unknown) => reply(toKvError(thrown)),
      )
    }
  return {
    unary: {
      '/basekv.v1.KV/OpenSnapshot': unary(v1.OpenSnapshotRequest, async (request, call) => {
        const id = await snapshots.open(request, call)
        if (call.cancelled) snapshots.close(id).catch(() => {})
        return v1.SnapshotId.encode({ id }).finish()
      }),
      '/basekv.v1.KV/RenewSnapshot': unary(v1.SnapshotId, ({ id }) => snapshots.renew(id)),
      '/basekv.v1.KV/CloseSnapshot': unary(v1.SnapshotId, ({ id }) => snapshots.close(id)),
    },
    serverStream: {
      '/basekv.v1.KV/ReadSnapshot': async (body, call, stream) => {
        requireKvStore(call.storeName())
        const { id, scan } = decodeRequest(() => v1.ReadSnapshotRequest.decode(body))
        await scans.serve(scan ?? {}, (page) => snapshots.page(id, page), call, stream)
      },
    },
  }
}

/**
 * The pipeline operation, which returns one page.
 * @throws KvError
 */
export async function readSnapshotPage(
  snapshots: Snapshots,
  body: Uint8Array,
  consumer: GatewayRequest['consumer'],
): Promise<Uint8Array> {
  const { id, scan } = decodeRequest(() => v1.ReadSnapshotRequest.decode(body))
  return snapshots.page(id, scan ?? {}, consumer)
}
