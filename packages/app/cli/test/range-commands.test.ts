/** `base-kv range …` against a scripted cluster: refusals with their messages and exit codes, and recovery. */
import { PassThrough } from 'node:stream'
import { describe, expect, jest } from '@jest/globals'
import { versionNumber } from '@base-kv/landscape'
import {
  ClientLoad,
  converged,
  noBalancers,
  type NodeCluster,
  sleep,
  startNodes,
  test,
  text,
  voters,
} from '@base-kv/sim/nodes'
import { PinBook } from '@base-kv/control'
import { until } from '@base-kv/test-kit'
import { ok, preSplit, run, start } from './simulated-cli.ts'

async function startSplitAt(...keys: string[]) {
  const c = await startNodes(3, { settings: noBalancers })
  for (const key of keys) await c.client.split({ key })
  await converged(c)
  return c
}

const versions = async (c: NodeCluster) => (await c.ranges()).map(({ id, ver }) => [id, ver])

const untilLeaderless = (c: NodeCluster) =>
  until('no range has a leader', async () => {
    await sleep(250)
    return (await c.ranges()).every(({ leader }) => leader === null)
  })

test('split prints both halves at their new version, and scan crosses the boundary', async () => {
  const c = await startNodes(1)
  for (const key of ['k/a', 'k/z', 'other']) await c.client.put(key, '1')
  expect(JSON.parse(await ok(c, 'range split --key k/m'))).toMatchObject({ ver: 2 ** 32, right: { ver: 2 ** 32 } })
  expect(await ok(c, 'range split --key hex:00ff -o raw')).toBe(`${2 * 2 ** 32}\n`)
  expect(await ok(c, 'scan --prefix k/ --keys-only -o raw')).toBe('k/a\nk/z\n')
})

test('a repeated transfer succeeds with the same output, and updates the pin', async () => {
  const c = await startSplitAt('m')
  const node = c.others(await c.leader())[0]!.name
  const line = `range transfer --key a --to ${node} -o table`
  const stdout = await ok(c, line)
  const stderr = expect.stringMatching(/^warning: node n\d is already the leader: only its pin was updated/)
  const pins = async () =>
    (JSON.parse(await ok(c, 'balancer pins')) as { kind: string }[]).filter(({ kind }) => kind === 'leader')
  expect(await run(c, `${line} --pin-for forever`)).toEqual({ code: 0, stdout, stderr })
  expect(await pins()).toMatchObject([{ node, expiresAt: null }])
  await run(c, `${line} --pin-for 0`)
  expect(await pins()).toEqual([])
})

test('invalid changes are refused with their reason and exit code, and change nothing', async () => {
  const c = await startSplitAt('m', 't')
  const before = await versions(c)
  const [first, second, third] = (await c.ranges()).map(({ id }) => id)
  const refusals: [string, number, RegExp][] = [
    ['split --key m', 2, /first key/],
    ['split --key hex:', 2, /empty/],
    [`split --key m --range ${first}`, 2, /outside range r0;/],
    [`split --key a --range ${second}`, 2, /outside/],
    [`split --key hex: --range ${first}`, 2, /empty/],
    ['split --key a --range nothing', 2, /not a valid range ID/],
    ['split --key a --range 7_7', 3, /no range 7_7/],
    [`replicas --range ${first} --voters=`, 2, /at least one voter/],
    [`replicas --range ${first} --voters n1,n2,n9`, 3, /no store "n9"/],
    [`replicas --range ${first} --voters n1,n2 --learners n2`, 2, /twice/],
    ['replicas --voters n1', 2, /there are 3 ranges/],
    [`transfer --range ${first} --to n9`, 3, /no store "n9"/],
    [`transfer --range ${first} --key a --to n1`, 2, /both a range ID and a key/],
    [`merge --left ${first}`, 2, /the boundary key or both range IDs/],
    ['merge --key t --left r0', 2, /the ranges that meet at that key are r\d{8} and r\d{8};/],
    ['compact --range r7', 3, /no range r7;/],
    ['split --key a --range 7_0', 3, /no range 7_0;/],
    ['merge --key 7_0', 2, /no range begins at "7_0"/],
    ['replicas --range r0 --voters n1,n1,n2', 2, /twice/],
    ['recover --range r0 --node n1 --accept-data-loss', 2, /range r0 has a leader/],
    ['merge --key a', 2, /no range begins at "a"/],
    [`merge --left ${first} --right ${first}`, 2, /merged with itself/],
    [`merge --left ${second} --right ${first}`, 2, /does not begin where/],
    [`merge --left ${first} --right ${third}`, 2, /does not begin where/],
    [`merge --left ${first} --right 1_1`, 3, /no range 1_1/],
    [`merge --left ${first} --right nothing`, 2, /not a valid range ID/],
    [`merge --left 1_1 --right ${first}`, 3, /no range 1_1/],
    [`recover --range ${first} --node n1`, 2, /--accept-data-loss/],
    [`recover --range ${first} --node n1 --accept-data-loss --lost n2`, 2, /has a leader/],
  ]
  for (const [line, code, reason] of refusals) {
    const ended = await run(c, `range ${line}`)
    expect({ line, ...ended }).toEqual({ line, code, stdout: '', stderr: expect.stringMatching(reason) })
    expect(ended.stderr).toMatch(code === 2 ? /^error BAD_REQUEST: / : /^error NOT_FOUND: /)
  }
  expect(await versions(c)).toEqual(before)
})

test('a merge does not begin while a replica is down, and the error names its node', async () => {
  const c = await startSplitAt('m')
  const before = await versions(c)
  const down = c.others((await c.leaderOf('a')).node, (await c.leaderOf('m')).node)[0]!
  down.crash()
  await sleep(1_000)
  expect(await run(c, 'range merge --key m --timeout 2s')).toMatchObject({
    code: 69,
    stderr: expect.stringMatching(`node ${down.name} is unreachable`),
  })
  expect(await versions(c)).toEqual(before)
  await down.start()
  await ok(c, 'range merge --key m')
})

test('a split that times out during a membership change gives that as the reason', async () => {
  const c = await startSplitAt()
  const leader = await c.leader()
  const away = c.follower(leader)
  const rangeId = leader.range.id
  await c.client.changeReplicas({ rangeId, voters: c.others(away).map(({ id }) => id) })
  const hold = away.disk.hold()
  const moving = c.client.changeReplicas({ rangeId, voters: c.nodes.map(({ id }) => id), timeoutMs: 60_000 })
  await until('the new replica is a learner', () => leader.range.describe().config.learners.length === 1)
  const { code, stderr } = await run(c, 'range split --key c --timeout 3s')
  // 75 if the response to the last attempt misses the deadline.
  expect([69, 75]).toContain(code)
  expect(stderr).toContain('in progress')
  hold[Symbol.dispose]()
  await moving
  await ok(c, 'range split --key c')
})

test('a split or transfer fails if the pin that it was asked for is not stored', async () => {
  const c = await startSplitAt()
  using _ = jest.spyOn(PinBook.prototype, 'set').mockRejectedValue(new Error('too many pins'))
  for (const change of [`transfer --to ${c.follower(await c.leader()).name}`, 'split --key m']) {
    expect(await run(c, `range ${change} --pin-for 1h`)).toMatchObject({
      code: 75,
      stderr: expect.stringContaining('but the requested pin may be missing: too many pins'),
    })
  }
  await ok(c, 'range split --key t')
})

describe('range recover', () => {
  test('needs the lost stores named and is durable; if they return, they neither lead nor serve old data', async () => {
    // The former members still hold the range at its old version.
    const c = await startNodes(3, { settings: noBalancers, mayDiverge: true })
    const survivor = c.named('n1')
    const lost = c.others(survivor)
    const keys = Array.from({ length: 200 }, (_, i) => `k${i}`)
    await Promise.all(keys.map((key) => c.client.put(key, key)))
    await converged(c)
    const { id, ver } = survivor.range
    const recover = (flags: string) => run(c, `range recover --node n1 --accept-data-loss${flags}`)

    expect(await recover(' --lost n2,n3')).toMatchObject({ code: 2, stderr: expect.stringContaining('has a leader') })
    for (const node of lost) node.crash()
    await untilLeaderless(c)
    expect(await recover('')).toMatchObject({
      code: 2,
      stderr: expect.stringMatching(/must be confirmed by name.*--lost n2,n3/),
    })
    for (const named of ['n2', 'n1,n2,n3']) expect(await recover(` --lost ${named}`)).toMatchObject({ code: 2 })
    expect(survivor.range.ver).toEqual(ver)

    const done = await recover(' --lost n2,n3')
    expect(done).toMatchObject({ code: 0 })
    expect(JSON.parse(done.stdout)).toMatchObject({
      id,
      ver: versionNumber({ high: ver.high + 2 ** 16, low: 0 }),
      voters: [{ node: 'n1' }],
    })
    await c.client.put('after', 'recovery')
    survivor.crash()
    await survivor.start()
    expect(text(await c.client.get('k199'))).toBe('k199')

    const load = new ClientLoad(c.client)
    for (const node of lost) node.lines.length = 0
    await Promise.all(lost.map((node) => node.start()))
    await until('their replicas are removed', () => lost.every((node) => !node.hasRange))
    expect(voters(survivor)).toEqual([survivor.id])
    for (const node of lost) {
      expect(node.lines.map(({ message }) => message)).not.toContain('leads')
      expect(text(await c.openClient({ endpoints: [node.address] }).get('after'))).toBe('recovery')
    }
    await until('the survivor has reconnected to them', async () => {
      const { nodes } = await c.client.describe()
      return (
        nodes.find(({ address }) => address === survivor.address)!.peers.filter((peer) => peer.connected).length === 2
      )
    })
    await ok(c, 'range replicas --voters n1,n2,n3 --timeout 20s')
    survivor.crash()
    await load.progress()
    await load.stop()
    expect((await Promise.all(keys.map((key) => c.client.get(key)))).map(text)).toEqual(keys)
  })

  test('is cancelled if the input ends at the prompt', async () => {
    const c = await startSplitAt()
    for (const node of c.others(c.named('n1'))) node.crash()
    await untilLeaderless(c)
    const { result } = start(c, 'range recover --range r0 --node n1 --accept-data-loss')
    Object.defineProperty(process, 'stdin', { value: Object.assign(new PassThrough().end(), { isTTY: true }) })
    expect(await result).toMatchObject({ code: 130, stderr: expect.stringContaining('nothing was changed') })
  })

  test('--all recovers every range without a quorum, and the lost stores are named once', async () => {
    const c = await startNodes(3)
    await preSplit(c, 12)
    const keys = Array.from({ length: 64 }, (_, i) => Buffer.from([i * 4, 1]))
    await Promise.all(keys.map((key) => c.client.put(key, key)))
    await converged(c)
    for (const node of c.others(c.named('n2'))) node.crash()
    await untilLeaderless(c)
    const all = 'range recover --all --node n2 --accept-data-loss --timeout 20s'
    expect(await run(c, all)).toMatchObject({ code: 2, stderr: expect.stringContaining('--lost n1,n3') })
    expect(JSON.parse(await ok(c, `${all} --lost n1,n3`))).toEqual({ recovered: 12, failed: [] })
    for (const key of keys) expect(Buffer.from((await c.client.get(key))!)).toEqual(key)
    expect((await c.ranges()).map((range) => range.voters.length)).toEqual(Array(12).fill(1))
  })
})
