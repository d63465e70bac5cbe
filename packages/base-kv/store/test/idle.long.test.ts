/** Hundreds of idle ranges cost nothing, and wake when they are needed. */
import { expect } from '@jest/globals'
import { converged, put, sleep, splitAt, startKeys, startStores, type StoreNode, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'

const RANGES = 200
const name = (i: number): string => `key${String(i).padStart(6, '0')}`

test('hibernating ranges need no ticks or messages; a write, a lost node and a returning node wake them', async () => {
  let wakeUps = 0
  const c = await startStores(3, {
    wrapDeps: ({ timers }) => ({
      timers: {
        after: (delayMs, run) =>
          timers.after(delayMs, () => {
            wakeUps++
            run()
          }),
      },
    }),
  })
  for (let i = 1; i < RANGES; i++) await splitAt(c, name(i))
  const allHibernate = () => c.running.every((node) => node.store.awakeCount === 0)
  await until('all hibernate', allHibernate)
  for (const node of c.nodes) expect(startKeys(node)).toHaveLength(RANGES)

  let messages = 0
  c.filter = () => ++messages > 0
  wakeUps = 0
  await sleep(1_000)
  expect(messages).toBe(0)
  // The periodic scan of each store may fall into this second.
  expect(wakeUps).toBeLessThanOrEqual(2 * c.nodes.length)
  expect(allHibernate()).toBe(true)

  // A write wakes only its range.
  await put(c, name(150), '1')
  expect(Math.max(...c.nodes.map((node) => node.store.awakeCount))).toBe(1)
  const leader = await c.leader()
  await until('it hibernates again', allHibernate)

  // The followers notice that the leader of all ranges is down.
  leader.crash()
  for (const i of [0, 1, 50, 177, 199]) await put(c, name(i), '2')
  await until('all have new leaders', () =>
    c.running.every((node) =>
      node.store.describe().ranges.every((range) => range.leader && range.leader !== leader.id),
    ),
  )
  // Without a quorum, even idle ranges lose their leader.
  await until('all hibernate without it', allHibernate)
  const [last, other] = c.running as [StoreNode, StoreNode]
  c.isolate(other)

  await until('no range has a leader', () => last.store.describe().ranges.every((range) => range.leader === null))
  c.heal()
  await leader.start()

  const pairs = await converged(c)
  expect(pairs).toEqual([
    `${name(0)}=2`,
    `${name(1)}=2`,
    `${name(50)}=2`,
    `${name(150)}=1`,
    `${name(177)}=2`,
    `${name(199)}=2`,
  ])
  await until('all hibernate at last', allHibernate)
})

test('a hibernating range elects a new leader even if the loss of the old one is never reported', async () => {
  const c = await startStores(3)
  await put(c, 'a', '1')
  await until('all hibernate', () => c.running.every((node) => node.store.awakeCount === 0))
  const leader = await c.leader()
  for (const node of c.others(leader)) node.store.peerDown = () => {}
  leader.crash()
  await until('another one leads', () => c.running.some((node) => node.range.isLeader))
  await put(c, 'a', '2')
})
