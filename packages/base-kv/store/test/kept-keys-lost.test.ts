/** Keys that a store keeps for a lost range do not stop the operator from re-creating that range. */
import { afterEach, expect } from '@jest/globals'
import { defaultCompactionOptions } from '@base-kv/range'
import {
  type ClusterNode,
  ids,
  lead,
  noBalancers,
  retry,
  sleep,
  splitAt,
  startNodes,
  test,
  text,
} from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'

const defaults = { ...defaultCompactionOptions }
afterEach(() => void Object.assign(defaultCompactionOptions, defaults))

test.each(['needs a snapshot', 'was removed'])('a lost right half is re-created while a replica %s', async (state) => {
  Object.assign(defaultCompactionOptions, { logEntriesSoft: 20, patienceMs: 0 })
  const cluster = await startNodes(3, { settings: noBalancers })
  const [first, late, lost] = cluster.nodes as [ClusterNode, ClusterNode, ClusterNode]
  const confine = async (key: string, holder: ClusterNode): Promise<void> => {
    await lead(cluster, key, holder)
    await retry('the membership change', () =>
      holder.run(() => holder.rangeAt(key)!.admin.changeReplicas({ voters: ids([holder]), learners: [] })),
    )
  }
  await lead(cluster, '', first)
  await cluster.client.put('z', 'old')
  await sleep(2_500)
  late.crash()
  await splitAt(cluster, 'm')
  await confine('z', lost)
  if (state === 'was removed') await confine('a', first)
  await until('the log is compacted', async () => {
    await cluster.client.put('a', 'new')
    return first.rangeAt('a')!.describe().snapshotIndex > late.range.describe().lastIndex + 1
  })
  lost.crash()
  cluster.giveUp('z')
  await late.start()
  await sleep(30_000)
  expect(late.rangeAt('z')).toBeDefined()

  const body = JSON.stringify({ lost: [lost.name], recreate: ['kv.store'], acceptDataLoss: true })
  const { json } = await first.admin.request('/cluster/recover', { method: 'PUT', body })
  expect(json).toMatchObject({ incomplete: [] })
  await cluster.client.put('z', 'new')
  expect(text(await cluster.client.get('a'))).toBe('new')
})
