/** The HTTP form of `base-kv range …`. Each request returns when the change is complete, with the range's new version. */
import { Type } from '@sinclair/typebox'
import { KvError } from '@base-kv/base'
import { chosenPair, chosenRange, type SnapshotClient, parseBytes } from '@base-kv/client/internal'
import { confirmLost, prepareRecovery } from '@base-kv/health'
import { versionNumber } from '@base-kv/landscape'
import type { v1 } from '@base-kv/protocol'
import type { AdminNode } from './admin-node.ts'
import { DEFAULT_STORE, endpoint } from './endpoint.ts'
import { landscapeOf } from './landscape-endpoints.ts'
import { pinDuration } from './pin-endpoints.ts'
import { flag, integer, listOf, named, orNull, record, requestBody, text } from './schema.ts'

const KEY_FORMAT = 'UTF-8 text, or `hex:…` or `base64:…` for arbitrary bytes'

const range = text('Full or short range ID; optional if the service has only one range')
const key = text(`A key in the range, instead of its ID: ${KEY_FORMAT}`)
const store = text('A node name, a store ID or a unique prefix of a store ID')
const version = { id: text('Range ID'), ver: integer('Version of the range after the change') }
const changed = { ...version, storeName: text('The service that owns the range') }
const changedRange = named('ChangedRange', record(changed))

export const rangeEndpoints = [
  endpoint({
    method: 'PUT',
    path: '/store/range/split',
    operationId: 'splitRange',
    about: 'Split a range at a key. No data moves.',
    takes: ['store_name'],
    body: named(
      'SplitRequest',
      requestBody(
        { key: text(`First key of the right half: ${KEY_FORMAT}`) },
        { range: text('Full or short range ID; defaults to the range that contains the key'), pinMs: pinDuration },
      ),
    ),
    answers: named('SplitResult', record({ ...changed, right: record(version) })),
    async handle(node, { store_name = DEFAULT_STORE }, body) {
      const split = { key: parseBytes(body.key), pinMs: body.pinMs }
      const client = clientOf(node, store_name)
      const chosen = body.range ? { rangeId: await chosenRange(client, { range: body.range }) } : {}
      const { left, rightId } = await client.split({ ...split, ...chosen })
      const result = resultOf(store_name, left)
      // Both halves start with the same version.
      return { ...result, right: { id: rightId, ver: result.ver } }
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/range/merge',
    operationId: 'mergeRanges',
    about: 'Merge two adjacent ranges.',
    takes: ['store_name'],
    body: named(
      'MergeRequest',
      requestBody(
        {},
        {
          key: text('First key of the right range, instead of `left` and `right`'),
          left: text('Full or short ID of the range that remains'),
          right: text('Full or short ID of the range that is absorbed'),
        },
      ),
    ),
    answers: changedRange,
    async handle(node, { store_name = DEFAULT_STORE }, body) {
      const client = clientOf(node, store_name)
      const pair = await chosenPair(client, body)
      if (pair) return resultOf(store_name, await client.merge(pair))
      throw new KvError('BadRequest', `missing field "${body.left === undefined ? 'left' : 'right'}"`, {
        hint: 'send either "key", or both "left" and "right"',
      })
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/range/transfer',
    operationId: 'transferLeadership',
    about: 'Transfer leadership of a range to another voter.',
    takes: ['store_name'],
    body: named('TransferRequest', requestBody({ to: store }, { range, key, pinMs: pinDuration })),
    answers: changedRange,
    async handle(node, { store_name = DEFAULT_STORE }, { to, pinMs, ...which }) {
      const client = clientOf(node, store_name)
      return resultOf(store_name, await client.transfer({ rangeId: await chosenRange(client, which), to, pinMs }))
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/range/replicas',
    operationId: 'changeReplicas',
    about: 'Set the voters and learners of a range.',
    takes: ['store_name'],
    body: named(
      'ReplicasRequest',
      requestBody(
        { voters: Type.Array(store, { minItems: 1, description: 'A range needs at least one voter' }) },
        { range, key, learners: listOf(store) },
      ),
    ),
    answers: changedRange,
    async handle(node, { store_name = DEFAULT_STORE }, { voters, learners = [], ...which }) {
      const client = clientOf(node, store_name)
      const rangeId = await chosenRange(client, which)
      return resultOf(store_name, await client.changeReplicas({ rangeId, voters, learners }))
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/range/compact',
    operationId: 'compactRanges',
    about: 'Free the disk space of deleted and overwritten values. Each node reports its own result or error.',
    takes: ['store_name'],
    body: named(
      'CompactRequest',
      requestBody({}, { range: text('Full or short range ID; defaults to all ranges'), key, node: store }),
    ),
    answers: named(
      'CompactResult',
      record({
        storeName: changed.storeName,
        nodes: listOf(
          record({
            node: text('Name of the node, or its address if it is unreachable'),
            bytesBefore: orNull(integer('Approximate size of the tables before compaction')),
            bytesAfter: orNull(integer('Approximate size of the tables after compaction')),
            error: orNull(text('Why the node did not compact')),
          }),
        ),
      }),
    ),
    async handle(node, { store_name = DEFAULT_STORE }, body) {
      const client = clientOf(node, store_name)
      const rangeId = (body.range ?? body.key) === undefined ? undefined : await chosenRange(client, body)
      return { storeName: store_name, nodes: await client.compact({ rangeId, node: body.node }) }
    },
  }),

  endpoint({
    method: 'PUT',
    path: '/store/range/recover',
    operationId: 'recoverRange',
    about: 'Recover a range from one replica after permanent quorum loss. May lose acknowledged writes.',
    takes: ['store_name'],
    body: named(
      'RecoverRangeRequest',
      requestBody(
        { store, acceptDataLoss: flag('Must be true: writes that only the lost replicas had are lost') },
        { range, lost: listOf(text('An unreachable member, which must never rejoin. All of them must be listed.')) },
      ),
    ),
    answers: changedRange,
    async handle(node, { store_name = DEFAULT_STORE }, body) {
      const client = clientOf(node, store_name)
      if (!body.acceptDataLoss) {
        throw new KvError('BadRequest', 'recovery may lose writes that only the lost replicas had', {
          hint: 'send "acceptDataLoss": true if those replicas will never return',
        })
      }
      const rangeId = await chosenRange(client, body)
      const recovery = await prepareRecovery(client, rangeId, body.store)
      confirmLost(recovery.lost, body.lost ?? [])
      const lost = recovery.lost.map((member) => member.store)
      return resultOf(store_name, await client.recover({ rangeId, store: recovery.survivor, lost }))
    },
  }),
]

/** @throws KvError NotFound for an unknown service */
function clientOf(node: AdminNode, service: string): SnapshotClient {
  landscapeOf(node, service)
  return node.client(service)
}

const resultOf = (storeName: string, { id, verHigh, verLow }: v1.RangeDescriptor.$Properties) => ({
  id,
  ver: versionNumber({ high: verHigh ?? 0, low: verLow ?? 0 }),
  storeName,
})
