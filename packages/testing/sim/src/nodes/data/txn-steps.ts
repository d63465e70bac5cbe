/** Steps that control the rounds of cross-range transactions. */
import { KvError } from '@base-kv/base'
import { KvCommand } from '@base-kv/kv-store'
import { v1 } from '@base-kv/protocol'
import type { GatewayReply, GatewayRequest } from '@base-kv/server'
import { until } from '@base-kv/test-kit'
import type { ClusterNode, NodeCluster } from '../../scripted/node-cluster.ts'
import { lead } from '../../scripted/range-changes.ts'
import { bytes, text } from '../../scripted/requests.ts'
import { command, outcomeOf, split } from './scenario-steps.ts'

export const puts = (keys: readonly string[], value = 'new') => keys.map((key) => ({ put: { key, value } }))

/** One attempt by a client: unlike the library, it does not retry. The first key is the home. */
export function batchOnce(cluster: NodeCluster, keys: readonly [string, ...string[]], value = 'new'): Promise<string> {
  const ops = keys.map((key) => ({ put: { key: bytes(key), value: bytes(value) } }))
  return outcomeOf(command(cluster, keys[0], KvCommand.batch, v1.BatchRequest.encode({ ops }).finish()))
}

/** Splits at `keys`, and makes `node` the coordinator of every transaction. */
export async function splitAndLead(cluster: NodeCluster, node: ClusterNode, ...keys: string[]): Promise<void> {
  await split(cluster, ...keys)
  for (const key of ['', ...keys]) await lead(cluster, key, node)
}

export interface Held {
  readonly request: GatewayRequest
  readonly reply: GatewayReply
  send(): Promise<void>
}

/** Holds back the next matching command that enters the node's gateway. */
export function hold(node: ClusterNode, kind: number, key: string, home?: string): Promise<Held> {
  const { gateway } = node
  const execute = gateway.execute.bind(gateway)
  const isOfHome = (body: Uint8Array) => !home || text(v1.TxnPrepare.decode(body).id?.home ?? undefined) === home
  let held: Held | undefined
  gateway.execute = (request, reply) => {
    const matches = request.write && request.kind === kind && text(request.key) === key && isOfHome(request.body)
    if (held || !matches) return execute(request, reply)
    held = { request, reply, send: () => node.run(() => execute(request, reply)) }
  }
  return until(`command ${kind} for ${key}`, () => held)
}

export const fail = (node: ClusterNode, { reply }: Held, code: KvError['code']): Promise<void> =>
  node.run(() => reply(new KvError(code, 'injected')))

/**
 * Starts a batch on `keys`, whose home `node` leads, and keeps it from deciding.
 * @returns lets it commit
 */
export async function lockKeys(
  cluster: NodeCluster,
  node: ClusterNode,
  keys: readonly [string, ...string[]],
): Promise<() => Promise<void>> {
  const decide = hold(node, KvCommand.decide, keys[0])
  void batchOnce(cluster, keys)
  return (await decide).send
}

/** One attempt through the gateway of `node`, as a client of only that node would make it. */
export function executeAt(
  node: ClusterNode,
  key: string,
  fields: Pick<GatewayRequest, 'write' | 'kind' | 'body'>,
): Promise<Uint8Array> {
  const request = { store: 'kv.store', key: bytes(key), consistency: 0, ...fields }
  return new Promise((resolve, reject) => {
    node
      .run(() => node.gateway.execute(request, (error, reply) => (reply ? resolve(reply) : reject(error))))
      .catch(reject)
  })
}

/**
 * One attempt at a transaction that writes `keys`, the smallest first.
 * @returns its revision
 */
export async function writeAt(node: ClusterNode, keys: readonly [string, ...string[]], value = 'new'): Promise<number> {
  const body = v1.TxnRequest.encode({ writes: keys.map((key) => ({ key: bytes(key), value: bytes(value) })) }).finish()
  return v1.TxnReply.decode(await executeAt(node, keys[0], { write: true, kind: KvCommand.txn, body })).revision
}
