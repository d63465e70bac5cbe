import { afterEach, describe, expect, test } from '@jest/globals'
import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { until } from '@base-kv/test-kit'
import { startServing, type TestCluster, type TestNode } from './cluster.ts'
import { fill } from './operator.ts'

let cluster: TestCluster
afterEach(() => cluster[Symbol.asyncDispose]())
const serve = async () => (cluster = await startServing(3, { replicaCheckMs: 100 }))

const FOUND = 'replicas have diverged'

/** As a flipped bit does, behind the back of Raft. */
function tamper(node: TestNode, key: string, value: string | null): void {
  const data = node.storage.data.range(node.range.id)
  if (value === null) data.delete('user', Buffer.from(key))
  else data.put('user', Buffer.from(key), Buffer.from(value))
  data.setApplied(data.record.applied)
}

/** A value with so much noise behind it that LevelDB does not pack the block: it can be found in the file. */
const noisy = (value: string): string => `${value} ${randomBytes(3_000).toString('base64')}`

/** One bit of a value, in the oldest table file that holds it. There are tables once the store has started anew. */
function flipStored(node: TestNode, value: string): void {
  const folder = join(node.folder, 'data')
  const tables = readdirSync(folder).filter((name) => name.endsWith('.ldb'))
  for (const path of tables.sort().map((name) => join(folder, name))) {
    const bytes = readFileSync(path)
    const at = bytes.indexOf(value)
    if (at < 0) continue
    bytes[at] = (bytes[at] as number) ^ 1
    writeFileSync(path, bytes)
    return
  }
  throw new Error(`no table holds ${value}`)
}

async function restart(node: TestNode, meanwhile = () => {}): Promise<void> {
  await node.stop()
  meanwhile()
  await node.start()
}

const checks = (c: TestCluster): number => c.nodes.reduce((sum, { store }) => sum + store.checksBegun, 0)

describe('the background check of replicas', () => {
  test('finds nothing where all is well, also while keys are written', async () => {
    const c = await serve()
    await until('three checks', async () => {
      await fill(c, 20, `a${checks(c)}`)
      return checks(c) >= 3
    })
    await until('the last one ends', () => c.nodes.every(({ range }) => !range.replicaCheck.underWay))
    expect(c.nodes.some((node) => node.logged(FOUND))).toBe(false)
    expect(c.nodes.map(({ range }) => range.self.replica)).toEqual([1, 1, 1])
  })

  test.each(['a follower', 'the leader'])(
    '%s that lost a key is replaced; then splits are allowed again',
    async (who) => {
      const c = await serve()
      await fill(c, 40, 'a')
      await c.alike()
      const leader = await c.leader()
      const odd = who === 'the leader' ? leader : c.follower(leader)
      const { replica } = odd.range.self
      tamper(odd, 'a-7', null)
      await until('it is found', () => c.nodes.some((node) => node.logged(FOUND)))
      await until('it is replaced', () => odd.hasRange && odd.range.self.replica > replica)
      await c.alike()
      const [kept = ''] = readdirSync(join(odd.folder, 'aside'))
      const lines = readFileSync(join(odd.folder, 'aside', kept), 'utf8').split('\n')
      const key = (text: string) => `hex:${Buffer.from(text).toString('hex')} `
      expect(lines.filter((line) => line.startsWith(key('a-7')) || line.startsWith(key('a-8')))).toHaveLength(1)
      await until('a later check finds all alike', () => c.nodes.every(({ range }) => !range.replicasDiffer))
      await until('it is split', async () => (await c.leader()).range.split(Buffer.from('a-3')).catch(() => null))
      expect(await c.get('a-20')).toMatch(/^ax+$/)
    },
  )

  test('a flipped bit in the files of a replica gets it replaced, also where no read would meet it', async () => {
    const c = await serve()
    const odd = c.follower(await c.leader())
    await c.put('k', noisy('old-value'))
    await c.alike()
    await restart(odd)
    await c.put('k', 'new-value')
    await c.alike()
    const { replica } = odd.range.self
    await restart(odd, () => flipStored(odd, 'old-value'))
    await until('it is replaced', () => odd.hasRange && odd.range.self.replica > replica)
    expect(readdirSync(odd.folder)).toContain('data.damaged')
    await c.alike()
    expect(await c.get('k')).toBe('new-value')
  })

  test('the only replica is not served from a corrupt table; its files are kept', async () => {
    cluster = await startServing(1, { replicaCheckMs: 100 })
    const [node] = cluster.nodes as [TestNode]
    await cluster.put('rotten', noisy('rotten-value'))
    await cluster.put('sound', '1')
    await restart(node)
    await restart(node, () => flipStored(node, 'rotten-value'))
    expect(node.hasRange).toBe(false)
    expect(node.described?.damage).toContain('fails its checksum')
    expect(readdirSync(node.folder)).toContain('data.damaged')
  })

  test('when no two agree nobody is replaced, and the boundary stays until they do', async () => {
    const c = await serve()
    await fill(c, 20, 'a')
    const { range: led } = await c.leader()
    const isAtRest = ({ range }: TestNode) => !range.replicaCheck.underWay && range.applied === led.describe().lastIndex
    await until('nothing is to be applied, no check is under way', () => c.nodes.every(isAtRest))
    for (const node of c.nodes) tamper(node, 'a-7', `from ${node.name}`)
    await until('all know of it', () => c.nodes.every(({ range }) => range.replicasDiffer))
    const leader = await c.leader()
    await expect(leader.range.split(Buffer.from('a-3'))).rejects.toThrow('have diverged')
    expect(c.nodes.map(({ range }) => range.self.replica)).toEqual([1, 1, 1])
    expect(leader.described).toMatchObject({ replicasDiffer: true, damage: '' })
    // Writes go on, and a write mends it here.
    await c.put('a-7', 'whole')
    await until('a later check finds all alike', () => c.nodes.every(({ range }) => !range.replicasDiffer))
    expect(await c.get('a-7')).toBe('whole')
  })
})
