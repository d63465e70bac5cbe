/** Which feature level a cluster has, as nodes of two releases bootstrap it, join it and are upgraded. */
import { describe, expect } from '@jest/globals'
import { LATEST_LEVEL, SERVING_LEVEL } from '@base-kv/landscape'
import { ClientLoad, noBalancers, type NodeCluster, sleep, startNodes, test, text } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { levelsOf, ok, reaches, replaceRelease, run, startAtLevel, startSupporting } from './upgrade-cluster.ts'

describe('without `cluster upgrade`', () => {
  test('a cluster of new nodes serves at the latest level from the start', async () => {
    const c = await startNodes(3)
    expect((await c.leader()).range.level).toBe(LATEST_LEVEL)
  })

  test.each([0, 4])('a new cluster of five starts at the serving level if node %i supports no more', async (old) => {
    const c = await startSupporting(Array(5).fill(LATEST_LEVEL).with(old, SERVING_LEVEL))
    await c.client.put('a', '1', { ttlMs: 60_000 })
    await sleep(5_000)
    expect(levelsOf(c)).toEqual([SERVING_LEVEL])
  })

  test('a node that joins a cluster keeps its level, and receives replicas', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 2)
    const joiner = await c.add().start()
    await until('the new node has a replica', () => joiner.rangeAt('')?.confirmed)
    const empty = await c.add().start()
    await sleep(5_000)
    expect([empty.store.level, levelsOf(c)]).toEqual([SERVING_LEVEL, [SERVING_LEVEL]])
  })

  test.each([SERVING_LEVEL, LATEST_LEVEL])(
    'a service that is added to a level %i cluster gets that level',
    async (level) => {
      // The checkers would take the new node's store for one of kv.store.
      const c = await startAtLevel(level, 3, { mayDiverge: true })
      const added = c.add()
      added.settings = { stores: ['retain.store'], 'bootstrap.expect': 1 }
      await added.start()
      await until('retain.store serves', () => added.store.epoch?.confirmed)
      await sleep(5_000)
      expect(levelsOf(c)).toEqual([level])
    },
  )

  test('an old node in a cluster of the latest level gets no replicas, delays no repair, and is reported', async () => {
    const c = await startNodes(3)
    const old = c.add()
    old.supportedLevel = SERVING_LEVEL
    await old.start()
    await sleep(5_000)
    expect(await ok(c, 'status')).toContain(
      `node n4 receives no replicas: its release does not support feature level ${LATEST_LEVEL}`,
    )
    expect(await run(c, `cluster upgrade --endpoints ${old.address}`)).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`is at feature level ${LATEST_LEVEL}`),
      stderr: expect.stringContaining('node n4 runs an older release'),
    })
    for (const key of ['g', 'm', 't']) await c.client.split({ key })
    c.named('n3').crash()
    const spare = await c.add().start()
    await until('the spare node has all ranges', () => ['a', 'h', 'n', 'x'].every((key) => spare.rangeAt(key)), 600_000)
    expect([old.up, old.hasRange]).toEqual([true, false])
    expect(c.nodes.filter((node) => node.logged("does not support the cluster's feature level"))).toHaveLength(0)
  })

  test.each([SERVING_LEVEL, LATEST_LEVEL])('recovery keeps level %i', async (level) => {
    const c = await startAtLevel(level, 3)
    for (const name of ['n2', 'n3']) c.named(name).crash()
    await sleep(10_000)
    await ok(c, 'cluster recover --lost n2,n3 --accept-data-loss')
    expect(levelsOf(c)).toEqual([level])
  })

  test.each([SERVING_LEVEL, LATEST_LEVEL])(
    'when every range is lost, a new node re-creates the keys at level %i',
    async (level) => {
      const c = await startAtLevel(level, 3, { settings: noBalancers })
      await c.client.changeReplicas({ rangeId: (await c.leader()).range.id, voters: ['n3'] })
      await until('only n3 has a replica', () => c.nodes.filter((node) => node.hasRange).length === 1)
      await c.named('n3').stop()
      c.giveUp('a')
      await sleep(10_000)
      await c.add().start()
      await sleep(5_000)
      expect(levelsOf(c)).toEqual([level])
      await ok(c, 'cluster recover --lost n3 --recreate kv.store --accept-data-loss')
      await c.client.put('a', 'new')
      expect(levelsOf(c)).toEqual([level])
    },
  )
})

describe('a node that has reached the latest level elsewhere', () => {
  const ALONE = { 'bootstrap.expect': 1, 'cluster.seeds': [] }
  const levelsIn = (c: NodeCluster, service: string): number[] => [
    ...new Set(c.running.flatMap(({ daemon }) => daemon.stores.get(service)?.level ?? [])),
  ]

  /** n4 bootstraps inbox.store by itself, and then joins n1 to n3 with `stores`. */
  async function joinAfterBootstrap(level: number, stores = ['inbox.store'], wasUpgraded = false) {
    const c = await startAtLevel(level, 3, { mayDiverge: true })
    const n4 = c.add()
    n4.settings = { stores: ['inbox.store'], ...ALONE }
    n4.supportedLevel = wasUpgraded ? SERVING_LEVEL : LATEST_LEVEL
    await n4.start()
    await until('inbox.store serves', () => n4.store.epoch?.confirmed)
    if (wasUpgraded) {
      await replaceRelease(c, [n4], LATEST_LEVEL)
      await ok(c, `cluster upgrade --endpoints ${n4.address}`)
    }
    await n4.stop()
    n4.settings = { stores, 'bootstrap.expect': 0 }
    await n4.start()
    await sleep(15_000)
    expect(levelsIn(c, 'inbox.store')).toEqual([LATEST_LEVEL])
    return { c, n4 }
  }

  test.each([
    { level: SERVING_LEVEL, stores: ['inbox.store'], wasUpgraded: false },
    { level: SERVING_LEVEL, stores: ['inbox.store'], wasUpgraded: true },
    { level: SERVING_LEVEL, stores: ['inbox.store', 'kv.store'], wasUpgraded: false },
  ])('raises no other service until `cluster upgrade`: %j', async ({ level, stores, wasUpgraded }) => {
    const { c } = await joinAfterBootstrap(level, stores, wasUpgraded)
    expect(levelsIn(c, 'kv.store')).toEqual([level])
    expect(await ok(c, 'cluster upgrade --dry-run')).toContain(`ready to upgrade to feature level ${LATEST_LEVEL}`)
    await ok(c, 'cluster upgrade')
    await reaches(c, LATEST_LEVEL)
  })

  test('leaves the other nodes their rollback', async () => {
    const { c } = await joinAfterBootstrap(SERVING_LEVEL)
    await replaceRelease(c, [c.named('n1')], SERVING_LEVEL)
    expect(await ok(c, 'status')).toMatch(/^healthy/)
  })

  test('does not decide the level of a service that is added later', async () => {
    const { c, n4 } = await joinAfterBootstrap(SERVING_LEVEL)
    await n4.stop()
    n4.settings = { stores: ['inbox.store', 'retain.store'], 'bootstrap.expect': 1 }
    await n4.start()
    await until('retain.store serves', () => n4.daemon.stores.get('retain.store')?.epoch?.confirmed)
    expect(levelsIn(c, 'retain.store')).toEqual([SERVING_LEVEL])
  })

  test('does not decide the level of a service that is re-created', async () => {
    const { c } = await joinAfterBootstrap(SERVING_LEVEL)
    const n5 = c.add()
    n5.settings = { stores: ['retain.store'], 'bootstrap.expect': 1 }
    await n5.start()
    await sleep(10_000)
    n5.crash()
    // Gossip forgets the descriptors of a dead node when the others restart.
    const others = c.running
    for (const node of others) await node.stop()
    await Promise.all(others.map((node) => node.start()))
    const n6 = c.add()
    n6.settings = { stores: ['retain.store'], 'bootstrap.expect': 0 }
    await n6.start()
    await sleep(10_000)
    await ok(c, 'cluster recover --lost n5 --recreate retain.store --accept-data-loss')
    expect(levelsIn(c, 'retain.store')).toEqual([SERVING_LEVEL])
  })

  test('joins at the level of the cluster if it crashed before it created its first range', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3)
    const n4 = c.add()
    n4.machine.level = LATEST_LEVEL
    await n4.start()
    await sleep(15_000)
    expect(levelsOf(c)).toEqual([SERVING_LEVEL])
  })

  test('joins at the level of the cluster after it has abandoned a second cluster', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3, {
      mayDiverge: true,
      settings: { stores: ['kv.store', 'inbox.store'] },
    })
    const n1 = c.named('n1')
    await n1.stop()
    n1.disk.wipe()
    c.isolate(n1)
    n1.settings = ALONE
    await n1.start()
    // The bootstrap of inbox.store ends between the feature level and the first range.
    n1.daemon.stores.get('inbox.store')!.bootstrap = () => new Promise(() => {})
    await until(
      'the second cluster serves',
      () => n1.store.epoch?.confirmed && levelsIn(c, 'inbox.store').includes(LATEST_LEVEL),
    )
    c.heal()
    await sleep(30_000)
    expect([n1.up, levelsOf(c)]).toEqual([true, [SERVING_LEVEL]])
  })
})

describe('`cluster upgrade`', () => {
  test('takes a cluster only as far as its oldest node can go', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3)
    await replaceRelease(c, [c.named('n3')], SERVING_LEVEL)
    expect(await run(c, 'cluster upgrade')).toMatchObject({
      code: 0,
      stdout: expect.stringContaining(`is at feature level ${SERVING_LEVEL}`),
      stderr: expect.stringContaining(`node n3 runs an older release, which lacks feature level ${LATEST_LEVEL}`),
    })
    const refused = await run(c, `cluster upgrade --level ${LATEST_LEVEL}`)
    expect([refused.code === 0, refused.stderr]).toEqual([false, expect.stringContaining('n3 runs an older release')])
    await reaches(c, SERVING_LEVEL)
    await replaceRelease(c, [c.named('n3')], LATEST_LEVEL)
    expect(await ok(c, 'cluster upgrade')).toContain(`is at feature level ${LATEST_LEVEL}`)
  })

  test('works through a node that holds no replica', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const empty = await c.add().start()
    await sleep(3_000)
    await ok(c, `cluster upgrade --timeout 20s --endpoints ${empty.address}`)
    await reaches(c, LATEST_LEVEL)
  })

  test('stops at --level, never goes back, and rejects other levels', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3)
    for (const level of ['1', LATEST_LEVEL + 1, '2.5', 'x']) {
      expect((await run(c, `cluster upgrade --level ${level}`)).stderr).toContain(
        `give a level from 2 to ${LATEST_LEVEL}`,
      )
    }
    expect(await ok(c, 'cluster upgrade --dry-run')).toContain(`ready to upgrade to feature level ${LATEST_LEVEL}`)
    expect(levelsOf(c)).toEqual([SERVING_LEVEL])
    await ok(c, `cluster upgrade --level ${SERVING_LEVEL}`)
    await sleep(5_000)
    expect(levelsOf(c)).toEqual([SERVING_LEVEL])
    await ok(c, 'cluster upgrade')
    expect(await run(c, 'cluster upgrade --level 2')).toEqual({
      code: 0,
      stdout: expect.stringContaining(`is at feature level ${LATEST_LEVEL}`),
      stderr: expect.stringContaining('an upgrade cannot be undone'),
    })
  })

  test('a range waits for a learner that lacks the level, also after a crash of its leader', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 2, { settings: noBalancers })
    const [n1, n2] = [c.named('n1'), c.named('n2')]
    await c.client.changeReplicas({ rangeId: n1.range.id, voters: ['n1'], learners: ['n2'] })
    await replaceRelease(c, [n2], SERVING_LEVEL)
    await n1.run(() => n1.store.enableLevel(LATEST_LEVEL))
    n1.crash()
    await n1.start()
    await sleep(5_000)
    await c.client.put('a', 'new')
    expect([n1.store.level, n1.range.level]).toEqual([LATEST_LEVEL, SERVING_LEVEL])
    await replaceRelease(c, [n2], LATEST_LEVEL)
    await reaches(c, LATEST_LEVEL)
  })

  test('interrupts neither writes nor splits and merges', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const load = new ClientLoad(c.client)
    let isUpgraded = false
    const reshape = async (): Promise<void> => {
      while (!isUpgraded) {
        await c.client.split({ key: 'writers/4' }).catch(() => {})
        await sleep(20)
        const [left, right] = await c.ranges()
        if (left && right) await c.client.merge({ leftId: left.id, rightId: right.id }).catch(() => {})
      }
    }
    const reshaping = reshape()
    await load.progress()
    await ok(c, 'cluster upgrade')
    isUpgraded = true
    await Promise.all([reshaping, load.progress()])
    await load.stop()
    await reaches(c, LATEST_LEVEL)
  })

  test('keeps watches, locks, TTLs and transactions across ranges', async () => {
    const c = await startAtLevel(SERVING_LEVEL, 3, { settings: noBalancers })
    const { client } = c
    await client.split({ key: 'm' })
    const lock = await client.lock('zlock', { ttlMs: 2_000 })
    const pages = client.watch({ start: 'b', end: 'z' }).pages()[Symbol.asyncIterator]()
    while (!(await pages.next()).value.caughtUp);
    await client.put('a/short', 'v', { ttlMs: 3_000 })
    const committed: string[] = []
    let isStopped = false
    const writers = [0, 1, 2, 3].map(async (writer) => {
      for (let round = 0; !isStopped; round++) {
        const keys = [`b/${writer}`, `x/${writer}`]
        const writes = keys.map((key) => ({ put: { key, value: String(round) } }))
        expect((await client.txn({ checks: round % 2 ? [lock.guard] : [], writes })).succeeded).toBe(true)
        committed.push(...keys.map((key) => `${key}=${round}`))
        await sleep(20)
      }
    })
    await until('transactions commit', () => committed.length > 8)
    await ok(c, 'cluster upgrade')
    isStopped = true
    await Promise.all(writers)
    expect(text(await client.get('a/short'))).toBe('v')
    const seen: string[] = []
    while (seen.length < committed.length) {
      for (const { key, value } of (await pages.next()).value.events) seen.push(`${text(key)}=${text(value)}`)
    }
    expect(seen.sort()).toEqual(committed.sort())
    await sleep(6_000)
    expect([await client.get('a/short'), lock.signal.aborted]).toEqual([undefined, false])
    expect(await client.tryLock('zlock')).toBeUndefined()
  })
})
