/** Operators' changes, the display of rules, and slow nodes, against a scripted cluster. */
import { expect, jest } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { type NodeCluster, sleep, startNodes, test } from '@base-kv/sim/nodes'
import { until } from '@base-kv/test-kit'
import { ok, run } from './simulated-cli.ts'

async function startReady(count: number) {
  const c = await startNodes(count)
  for (const node of c.nodes) await until(async () => (await node.admin.request('/readyz?strict')).status === 200)
  await sleep(2_000)
  return c
}

/** Every unary call of a command takes `delayMs` longer, as on nodes that are busy but keep their connections alive. */
function slowDown(c: NodeCluster, delayMs: number) {
  const open = c.wiring.openChannel.bind(c.wiring)
  return jest.spyOn(c.wiring, 'openChannel').mockImplementation((caller, address) => {
    const channel = open(caller, address)
    if (caller.machine !== null) return channel
    const unary = channel.unary.bind(channel)
    channel.unary = async (path, request, { deadlineMs = Infinity } = {}) => {
      await sleep(Math.min(delayMs, deadlineMs))
      if (deadlineMs <= delayMs) throw new KvError('DeadlineExceeded', `${address} did not answer`)
      return unary(path, request, { deadlineMs: deadlineMs - delayMs })
    }
    return channel
  })
}

async function learners(c: NodeCluster) {
  const { json } = await c.nodes[0]!.admin.request<{ ranges: { learners: string[] }[] }>('/store/load')
  return json.ranges[0]?.learners.length
}

test('a rule acts at once, although the previous one has just changed the range', async () => {
  const c = await startReady(4)
  await ok(c, 'balancer rules set replica-count learnersPerRange=1')
  await until('the learner is added', async () => (await sleep(100), (await learners(c)) === 1))
  await ok(c, 'balancer rules set replica-count learnersPerRange=0')
  await sleep(4_000)
  expect(await learners(c)).toBe(0)
})

test('draining a node ends the cool-downs that began earlier', async () => {
  const c = await startReady(5)
  const { json } = await c.nodes[0]!.admin.request<{ ranges: { id: string; voters: string[] }[] }>('/store/load')
  const { id, voters } = json.ranges[0]!
  const [learner, drained] = c.nodes.map(({ name }) => name).filter((name) => !voters.includes(name))
  await ok(c, `range replicas --range ${id} --voters ${voters.join()} --learners ${learner}`)
  await sleep(8_000)
  expect(await learners(c)).toBe(1)
  const drain = { method: 'PUT', body: JSON.stringify({ node: drained }) }
  expect(await c.nodes[0]!.admin.request('/node/drain', drain)).toMatchObject({ status: 200 })
  await sleep(4_000)
  expect(await learners(c)).toBe(0)
})

test("commands show the specification's rules, mark those that are turned off, and use the same names", async () => {
  const c = await startReady(3)
  const list = () => ok(c, 'balancer list -o table')
  expect(await list()).toMatch(
    /range-split +enabled +\(automatic: maxCpuUsagePerRange=0.8 maxIODensityPerRange=100 ioNanosLimitPerRange=30000 maxRangesPerStore=\d+ maxLoadPerRange=\d+\) +org/,
  )
  expect(await ok(c, 'balancer rules set replica-count copysets=2 learnersPerRange=1 -o table')).toContain(
    'copysets is not in effect: not used with learners',
  )
  expect(await ok(c, 'balancer rules get replica-count -o table')).toMatch(/copysets +2 +not used with learners/)
  await ok(c, 'balancer disable range-merge')
  expect(await ok(c, 'balancer rules set range-merge coldForMs=5 -o table')).toContain('the balancer is disabled')
  await sleep(2_000)
  expect(await list()).toMatch(/learnersPerRange=1 \(automatic: replaceDeadAfterMs=1m\) \(not in effect: copysets=2\)/)
  expect(await list()).toMatch(/range-merge +disabled +\(not in effect: maxSizeToMerge=16MiB coldForMs=5ms /)
  expect(await ok(c, 'balancer state range-merge -o table')).toMatch(/disabled +\(not in effect: /)
  for (const command of ['plan', 'log', 'why'])
    expect(await ok(c, `balancer ${command} -o table`)).toMatch(/(^| )unreachable-replica /m)
})

test('the list starts with the balancer that is always on', async () => {
  const c = await startReady(3)
  expect(await ok(c, 'balancer list -o table')).toMatch(/^BALANCER.*\nunreachable-replica +always on /)
})

test('what-if names a node that is down', async () => {
  const c = await startReady(4)
  const { json } = await c.nodes[0]!.admin.request<{ ranges: { voters: string[] }[] }>('/store/load')
  const [first, second, dead] = json.ranges[0]!.voters
  const storePrefix = c.named(dead!).store.id.slice(0, 8)
  c.named(dead!).crash()
  await sleep(15_000)
  const lostQuorum = await ok(c, `balancer what-if --lose-node ${second} -o table`)
  expect(lostQuorum).toMatch(new RegExp(` ${first},${second},${dead} +${first}\n`))
  const replacement = await ok(c, 'balancer what-if -o table')
  expect(replacement).toMatch(new RegExp(`^replicas of .*${dead}`, 'm'))
  expect(lostQuorum + replacement).not.toContain(storePrefix)
})

test("a read may take longer than one endpoint's share of the timeout", async () => {
  const c = await startReady(3)
  slowDown(c, 12_000)
  expect(JSON.parse(await ok(c, 'balancer what-if'))).toMatchObject({ converged: true })
  expect(await ok(c, 'balancer why --timeout 15s -o table')).toContain('range-leader')
})

test('slow nodes are not called unreachable, but crashed ones are', async () => {
  const c = await startReady(3)
  const slowness = slowDown(c, 40_000)
  const timedOut = { code: 75, stderr: expect.stringContaining('the request timed out') }
  for (const command of ['why', 'what-if']) expect(await run(c, `balancer ${command}`)).toMatchObject(timedOut)
  slowness.mockRestore()
  for (const node of c.nodes) node.crash()
  const unreachable = { code: 69, stderr: expect.stringContaining('no node is reachable') }
  for (const command of ['why', 'what-if']) expect(await run(c, `balancer ${command}`)).toMatchObject(unreachable)
})

test('a node that does not host the service forwards what-if past a stalled one', async () => {
  const c = await startReady(3)
  const outsider = c.add()
  outsider.settings = { stores: ['inbox.store'] }
  await outsider.start()
  await until(async () => (await sleep(100), (await outsider.admin.request('/store/load')).status === 200))
  for (const stalled of c.nodes.slice(0, 3)) {
    stalled.pause()
    const body = JSON.stringify({ addNodes: 1, timeLimitMs: 5_000 })
    const startMs = performance.now()
    const reply = await outsider.admin.request('/store/balancer/what-if', { method: 'POST', body })
    expect(reply).toMatchObject({ status: 200, json: { converged: true } })
    // Simulated time. Waiting for the stalled node would take until its connection is given up.
    expect(performance.now() - startMs).toBeLessThan(1_000)
    stalled.resume()
    await sleep(5_000)
  }
})

test('what-if passes over a stalled node, also with a short timeout', async () => {
  const c = await startReady(3)
  c.nodes[0]!.pause()
  expect(JSON.parse(await ok(c, 'balancer what-if --add-nodes 1 --timeout 2s'))).toMatchObject({ converged: true })
})

test('the log names the nodes that did not answer, on standard error', async () => {
  const c = await startReady(3)
  expect(await run(c, 'balancer log')).toMatchObject({ code: 0, stderr: '' })
  c.named('n3').crash()
  const { code, stdout, stderr } = await run(c, 'balancer log')
  expect([code, stderr]).toEqual([0, 'warning: no answer from n3: decisions made there are missing\n'])
  const { json } = await c.named('n1').admin.request<unknown[]>('/store/balancer/log')
  const decisions = JSON.parse(stdout)
  expect(decisions.length).toBeGreaterThan(0)
  expect(json).toEqual(expect.arrayContaining(decisions))
})

/** Lets `intercept` change the request or the reply of each admin call that a command makes. */
function interceptAdmin(
  c: NodeCluster,
  intercept: (call: v1.AdminRequest, send: () => Promise<Buffer>) => Promise<Buffer>,
) {
  const open = c.wiring.openChannel.bind(c.wiring)
  jest.spyOn(c.wiring, 'openChannel').mockImplementation((caller, address) => {
    const channel = open(caller, address)
    const unary = channel.unary.bind(channel)
    channel.unary = (path, request, options) => {
      if (!path.endsWith('Admin/Call')) return unary(path, request, options)
      const call = v1.AdminRequest.decode(request)
      return intercept(call, () => unary(path, v1.AdminRequest.encode(call).finish(), options))
    }
    return channel
  })
}

test('the log is also read from a node that cannot name the silent ones', async () => {
  const c = await startReady(1)
  interceptAdmin(c, (call, send) => {
    call.path = call.path.replace('history/decisions', 'history/unknown')
    return send()
  })
  expect(JSON.parse(await ok(c, 'balancer log'))).toContainEqual(expect.objectContaining({ what: 'idle' }))
})

test('the log shows the decisions of a node that no longer has a store', async () => {
  const c = await startReady(1)
  interceptAdmin(c, async (_call, send) => {
    const reply = v1.AdminReply.decode(await send())
    const json = String(Buffer.from(reply.body))
    reply.body = Buffer.from(json.replaceAll(/"store":"[^"]+","balancer"/g, '"store":null,"balancer"'))
    return Buffer.from(v1.AdminReply.encode(reply).finish())
  })
  expect(JSON.parse(await ok(c, 'balancer log'))[0]).toMatchObject({ store: null })
  expect(await ok(c, 'balancer log -o table')).toContain('idle')
})
