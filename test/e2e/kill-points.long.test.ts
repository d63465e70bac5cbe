/**
 * SIGKILLs a node at each kill point (base/src/kill-point.ts) and restarts it. Each time the cluster must heal itself: every
 * range has a leader, all its voters have caught up, and every acknowledged key is present.
 *
 * All points share one cluster. n3 is the victim, and each restart arms it for the next point.
 */
import { expect, test } from '@jest/globals'
import { type KillPoint, killPoints } from '@base-kv/base'
import { until } from '@base-kv/test-kit'
import type { Ended } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { startWriters } from '../harness/writers.ts'

const VICTIM = 'n3'
const OTHERS = ['n1', 'n2']
/** Some points need 32 MiB of synced log first, on a machine that may be busy. */
const TIMEOUT_MS = 60_000

interface Trigger {
  /** How often the point must be reached. */
  readonly count?: number
  /** With all three nodes up and n3 armed. */
  readonly prepare?: (run: Run) => Promise<void>
  /** Drives n3 to the point, and may fail. By default the background load does. */
  readonly drive?: (run: Run) => Promise<unknown>
  /** Checks the next process of n3, once it has caught up. */
  readonly verify?: (run: Run) => Promise<void>
}

/** One process of n3. Every wait ends when it dies, because leftover work may also reach the point. */
class Run {
  readonly cluster: TestCluster
  readonly point: KillPoint
  readonly ended: Promise<Ended>
  died = false

  constructor(cluster: TestCluster, point: KillPoint, count: number) {
    this.cluster = cluster
    this.point = point
    const { ended } = cluster.startNode(VICTIM, { env: { BASE_KV_KILL_POINT: `${point}:${count}` } })
    this.ended = ended.then((how) => {
      this.died = true
      return how
    })
  }

  replicated(): Promise<void> {
    return this.cluster.replicated({ unless: () => this.died })
  }

  async first() {
    const [range] = await this.cluster.ranges()
    if (range === undefined) throw new Error('no range')
    return range
  }

  async last() {
    const ranges = await this.cluster.ranges()
    return ranges.at(-1) ?? (await this.first())
  }

  lead(id: string, node: string): Promise<unknown> {
    const what = `${this.point}: ${node} leads ${id}`
    const probe = async (): Promise<boolean> => {
      const range = (await this.cluster.ranges()).find((one) => one.id === id)
      if (this.died || range?.leader?.node === node) return true
      await this.#orDeath(this.cluster.kv.transfer({ rangeId: id, to: node, timeoutMs: 2_000 }))
      return false
    }
    return until(what, probe, TIMEOUT_MS)
  }

  /** Sets the voters of the first range, retrying until it succeeds. */
  hold(voters: readonly string[]): Promise<unknown> {
    const what = `${this.point}: ${voters.join(', ')} hold the first range`
    const probe = async (): Promise<boolean> => {
      const range = await this.first()
      const present = range.voters.map(({ node }) => node)
      if (this.died || present.toSorted().join() === voters.toSorted().join()) return true
      await this.#orDeath(this.cluster.kv.changeReplicas({ rangeId: range.id, voters, timeoutMs: 10_000 }))
      return false
    }
    return until(what, probe, TIMEOUT_MS)
  }

  async #orDeath(work: Promise<unknown>): Promise<void> {
    await Promise.race([work, this.ended])
  }
}

let cuts = 0
const splitsRange: Trigger = {
  drive: ({ cluster }) => cluster.kv.split({ key: `writers/${++cuts}/`, timeoutMs: 10_000 }),
}
const splitsOwnRange: Trigger = {
  ...splitsRange,
  prepare: async (run) => void (await run.lead((await run.last()).id, VICTIM)),
}
/** Merges the ranges that a split has just created. */
const merges: Trigger = {
  prepare: async (run) => {
    await run.cluster.kv.split({ key: `m/${++cuts}`, timeoutMs: 10_000 })
    await run.replicated()
  },
  drive: async ({ cluster }) => {
    const [left, right] = await cluster.ranges()
    await cluster.kv.merge({ leftId: left?.id ?? '', rightId: right?.id ?? '', timeoutMs: 10_000 })
  },
}
const mergesOwn: Trigger = {
  ...merges,
  prepare: async (run) => {
    await merges.prepare?.(run)
    for (const { id } of (await run.cluster.ranges()).slice(0, 2)) await run.lead(id, VICTIM)
  },
}
const leaves: Trigger = {
  prepare: async (run) => void (await run.lead((await run.first()).id, 'n1')),
  drive: (run) => run.hold(OTHERS),
}
const comes: Trigger = {
  prepare: async (run) => {
    await run.lead((await run.first()).id, 'n1')
    await run.hold(OTHERS)
  },
  drive: (run) => run.hold([...OTHERS, VICTIM]),
}
const changesMembers: Trigger = {
  prepare: async (run) => void (await run.lead((await run.first()).id, VICTIM)),
  drive: (run) => run.hold(['n2', VICTIM]),
}
/** Writes until the log is compacted. */
const fillsLog: Trigger = {
  drive: async (run) => {
    const value = Buffer.alloc(1024 * 1024, 'x')
    const write = async (key: string): Promise<void> => {
      while (!run.died) await run.cluster.kv.put(key, value).catch(() => {})
    }
    await Promise.all([write('big/0'), write('big/1')])
  },
}
const keptKeys: string[] = []
const keptValue = (key: string): Buffer => Buffer.alloc(128 * 1024, key)
/** Fills value files with garbage, and with a few values that stay and so must be moved. */
const fillsValueFiles: Trigger = {
  drive: async (run) => {
    const { kv } = run.cluster
    const garbage = Buffer.alloc(1024 * 1024, 'x')
    while (!run.died) {
      const key = `big/kept/${++cuts}`
      await kv.put(key, keptValue(key)).then(
        () => keptKeys.push(key),
        () => {},
      )
      for (let i = 0; i < 8 && !run.died; i++) await kv.put('big/0', garbage).catch(() => {})
    }
  },
  verify: async (run) => {
    await run.lead((await run.first()).id, VICTIM)
    const wrong: string[] = []
    for (const key of keptKeys)
      if (!keptValue(key).equals((await run.cluster.kv.get(key)) ?? Buffer.of())) wrong.push(key)
    expect(wrong).toEqual([])
  },
}
/** Reached repeatedly by the background writers. */
const underLoad: Trigger = { count: 20 }

/** Ordered so that the leftover work of one point does not reach the next, which must start from a healthy cluster. */
const triggers: Readonly<Record<Exclude<KillPoint, `journal.${string}`>, Trigger>> = {
  'log.cut': fillsLog,
  // It is due again at once.
  'log.shortened': {},
  'values.synced': { ...fillsValueFiles, count: 20 },
  'values.moved': fillsValueFiles,
  'values.retired': fillsValueFiles,
  'replica.destroy': leaves,
  'merge.prepared': mergesOwn,
  'split.apply': splitsOwnRange,
  'members.logged': changesMembers,
  'replica.entombed': leaves,
  'data.flush': underLoad,
  'merge.frozen': mergesOwn,
  'replica.create': comes,
  'split.logged': splitsRange,
  'members.joint': changesMembers,
  'replica.destroyed': leaves,
  'merge.apply': merges,
  'log.flush': underLoad,
  'replica.created': comes,
  'split.flushed': splitsOwnRange,
  'members.left': changesMembers,
  'snapshot.pull': comes,
  'merge.flushed': merges,
  'slots.clear': leaves,
  'merge.entombed': mergesOwn,
  'snapshot.load': { ...comes, count: 2 },
  'split.finished': splitsRange,
  'snapshot.loaded': comes,
  'data.flushed': underLoad,
  'snapshot.install': comes,
  'merge.finished': merges,
  'slots.cleared': leaves,
  'snapshot.swapped': comes,
  'log.flushed': underLoad,
  'snapshot.installed': comes,
}

test('a node that dies at any of the kill points comes back, and the cluster is fully replicated', async () => {
  const points = Object.keys(triggers) as (keyof typeof triggers)[]
  // The storage package's import-journal.test.ts covers the points of a start that imports a journal.
  expect(points.toSorted()).toEqual(killPoints.filter((point) => !point.startsWith('journal.')).toSorted())
  await using cluster = await TestCluster.reserve({ failover: true })
  const client = cluster.kv
  const acknowledged: string[] = []
  const readable = async (): Promise<string[]> => {
    const found: string[] = []
    for await (const { key } of client.scan({ prefix: 'point/' })) found.push(Buffer.from(key).toString())
    return found.sort()
  }

  let verify: Trigger['verify']
  /** @returns once n3 has died */
  const dieAt = async (point: KillPoint): Promise<void> => {
    const { count = 1, prepare, drive } = triggers[point]
    const run = new Run(cluster, point, count)
    if (drive) {
      await run.replicated()
      await run.hold(cluster.names)
      await verify?.(run)
      verify = triggers[point].verify
      await prepare?.(run)
      expect(await readable()).toEqual(acknowledged.toSorted())
      await client.put(`point/${point}`, point)
      acknowledged.push(`point/${point}`)
      if (!run.died) drive(run).catch(() => {})
    }
    await until(`n3 dies at ${point}`, () => run.died, TIMEOUT_MS)
    const { signal, stdout } = await run.ended
    expect({ point, signal, said: stdout.includes('kills itself') }).toEqual({ point, signal: 'SIGKILL', said: true })
  }

  for (const name of OTHERS) cluster.startNode(name)
  const life = cluster.startNode(VICTIM)
  await cluster.replicated()
  const writers = startWriters(client, { count: 10, pauseMs: 20 })
  try {
    for (let i = 0; i < 8; i++) await client.put(`big/${i}`, Buffer.alloc(128 * 1024, i))
    life.child.kill('SIGTERM')
    await life.ended
    for (const point of points) await dieAt(point)
    cluster.startNode(VICTIM)
    await cluster.replicated()
    expect(await readable()).toEqual(acknowledged.toSorted())
  } finally {
    await writers.stop()
  }
  expect(writers.acknowledged.size).toBeGreaterThan(100)
  expect(await writers.missing(client)).toEqual([])
  const listed = await cluster.run(['range', 'list'])
  expect(listed).toMatchObject({ code: 0, stderr: '' })
  expect(listed.stdout).toContain('writers/')
}, 600_000)
