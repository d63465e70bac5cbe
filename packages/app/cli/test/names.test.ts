/** The CLI and the admin API accept the names that tables show, and errors use the same names. */
import { expect } from '@jest/globals'
import { shortRangeId } from '@base-kv/base'
import { converged, noBalancers, startNodes, test } from '@base-kv/sim/nodes'
import { ok, run } from './simulated-cli.ts'

const FULL_ID = /\d{10}_\d+/

test('range commands accept the short IDs of tables, and the other formats keep the full IDs', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const [left, right] = (await ok(c, 'range split --range r0 --key m -o table')).match(/^r\d+/gm)!
  await converged(c)
  expect([left, right]).toEqual((await c.ranges()).map(({ id }) => shortRangeId(id)))
  expect(await ok(c, 'range list -o table')).not.toMatch(FULL_ID)
  for (const format of ['wide', 'json', 'raw']) expect(await ok(c, `range list -o ${format}`)).toMatch(FULL_ID)

  const target = c.others((await c.leaderOf('m')).node)[0]!
  await ok(c, `range transfer --range ${right} --to ${target.name}`)
  await ok(c, `range replicas --range ${right} --voters n1,n2`)
  expect((await c.ranges()).map(({ voters }) => voters.length)).toEqual([3, 2])
  await ok(c, `range compact --range ${right}`)
  await ok(c, `range merge --left ${left} --right ${right}`)
  expect(await c.ranges()).toHaveLength(1)
})

test('the admin API accepts short IDs and node names, and answers with full IDs', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  const put = async (change: string, body: object) =>
    (await c.named('n1').admin.request(`/store/range/${change}`, { method: 'PUT', body: JSON.stringify(body) })).json
  const leader = await c.leader()
  const { id } = leader.range
  expect(await put('transfer', { range: 'r0', to: c.follower(leader).name })).toMatchObject({ id })
  expect(await put('split', { range: 'r0', key: 'm' })).toMatchObject({ id })
  await converged(c)
  const right = shortRangeId((await c.ranges())[1]!.id)
  expect(await put('merge', { left: 'r0', right })).toMatchObject({ id })
  await converged(c)
  expect(await put('compact', { range: right })).toMatchObject({ status: 404, detail: `no range ${right}` })
})

test('a replica names nodes and ranges itself, so that every client sees those names', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  await converged(c)
  const leader = await c.leader()
  const follower = c.follower(leader)
  expect(() => follower.range.admin.transferLeader(follower.id)).toThrow(
    `the leader of range r0 is node ${leader.name}`,
  )
})

test('--service selects the stores of landscape, and members says that it has no effect', async () => {
  const c = await startNodes(1, { settings: { stores: ['kv.store', 'retain.store'] } })
  const stores = async (flags: string) => JSON.parse(await ok(c, `landscape${flags}`)).stores
  expect(await stores('')).toHaveLength(2)
  expect(await stores(' --service kv.store')).toMatchObject([{ name: 'kv.store' }])
  expect(await run(c, 'landscape --service kv')).toMatchObject({ code: 3 })
  expect(await run(c, 'members')).toMatchObject({ code: 0, stderr: '' })
  expect((await run(c, 'members --service kv.store')).stderr).toContain('has no effect')
})

test('range compact fails for an unreachable node, and names it', async () => {
  const c = await startNodes(3, { settings: noBalancers })
  c.named('n2').crash()
  expect(await run(c, 'range compact -o table')).toMatchObject({
    code: 1,
    stdout: expect.stringContaining('node n2: '),
  })
})
