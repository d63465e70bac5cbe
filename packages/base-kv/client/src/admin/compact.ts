/** Compaction on request. It is local to each store, so the request goes to every node and needs no leader. */
import { KvError, parseRangeId, shortRangeId, toKvError } from '@base-kv/base'
import { findStore } from '@base-kv/landscape'
import { v1 } from '@base-kv/protocol'
import { describeCluster } from './describe-cluster.ts'
import { ProgressDeadline, type WorkListener } from './progress-deadline.ts'
import type { Router } from '../routing/router.ts'

const TIMEOUT_MS = 600_000
const DESCRIBE_MS = 5_000

export interface CompactOptions {
  /** Default: all ranges. */
  readonly rangeId?: string | undefined
  /** A node name, a store ID or a unique prefix of one. Default: every node. */
  readonly node?: string | undefined
  /** Default: 10 minutes from each node's last progress. A node finishes its compaction even after the timeout. */
  readonly timeoutMs?: number | undefined
}

/** The result on one node: the approximate size of the tables on disk, or an error. */
export interface NodeCompaction {
  /** The node's name, or its address if it is unreachable. */
  readonly node: string
  readonly bytesBefore: number | null
  readonly bytesAfter: number | null
  readonly error: string | null
}

/** @throws KvError NotFound if no selected node holds the range; Unreachable if the node, or every node, does not respond */
export async function compactStores(
  router: Router,
  { rangeId, node, timeoutMs, onWork }: CompactOptions & WorkListener,
): Promise<NodeCompaction[]> {
  if (rangeId !== undefined && !parseRangeId(rangeId))
    throw new KvError('BadRequest', `"${rangeId}" is not a valid range ID`)
  const timeout = {
    timeoutMs: timeoutMs ?? TIMEOUT_MS,
    isFixed: timeoutMs !== undefined,
    watchesCompaction: true,
    onWork,
  }
  const description = await describeCluster(router, Math.min(timeout.timeoutMs, DESCRIBE_MS))
  const only = node === undefined ? undefined : findStore(description, node)
  const selected = description.nodes.filter(({ store }) => only === undefined || store?.id === only)
  if (selected.length === 0) {
    throw new KvError('Unreachable', `node ${node} is unreachable`, {
      hint: 'start it, or see `base-kv status`',
    })
  }
  const request = v1.CompactRequest.encode({ rangeId: rangeId ?? '' }).finish()
  const peers = description.nodes.flatMap((one) => one.peers ?? [])
  const results = await Promise.all(
    selected.map(async ({ address, store, error }): Promise<NodeCompaction[]> => {
      const name = store?.node ?? address
      try {
        const peer = peers.find((one) => one.address === address)
        if (error) throw peer ? new KvError(error.code, `node ${peer.node}: ${error.message}`) : error
        const reply = await new ProgressDeadline(timeout, router).call(
          address,
          '/basekv.v1.BaseKVStore/Compact',
          request,
        )
        const { bytesBefore, bytesAfter } = v1.CompactReply.decode(reply)
        return [{ node: name, bytesBefore, bytesAfter, error: null }]
      } catch (thrown) {
        const { code, message } = toKvError(thrown)
        // NotFound: the node holds no replica of the range, or does not host the service.
        return code === 'NotFound' ? [] : [{ node: name, bytesBefore: null, bytesAfter: null, error: message }]
      }
    }),
  )
  if (results.some((result) => result.length > 0)) return results.flat()
  // The short form of an unknown ID could be that of another range.
  const range = rangeId && description.ranges.some((one) => one.rangeId === rangeId) ? shortRangeId(rangeId) : rangeId
  throw new KvError('NotFound', `no selected node holds ${range ? `range ${range}` : 'this service'}`, {
    hint: 'see `base-kv range list`',
  })
}
