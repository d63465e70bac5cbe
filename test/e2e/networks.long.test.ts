/** A cluster whose nodes have networks of their own: names that mean nothing yet, a wrong secret, and a cable that is cut. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { SeparateNetworks, whyNoNetworks, until } from '@base-kv/test-kit'
import { type RunningCli, runCli, startCli } from '../harness/cli.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const why = whyNoNetworks()
if (why !== null) process.stderr.write(`skipped, nodes with networks of their own: ${why}\n`)

/** When what the dead have told is dropped: from then on a cut is a long one. */
const DEAD_KEPT_MS = 10_000

;(why === null ? describe : describe.skip)('five nodes, each with a network of its own', () => {
  const folder = temporaryFolder()
  const nodes = new Map<number, RunningCli>()
  let networks: SeparateNetworks

  beforeAll(() => {
    networks = new SeparateNetworks(5)
  })
  afterAll(async () => {
    for (const { child } of nodes.values()) child.kill('SIGKILL')
    await Promise.all([...nodes.values()].map(({ ended }) => ended))
    networks?.[Symbol.dispose]()
    folder.remove()
  })

  const start = (i: number, secret = 'a secret'): RunningCli => {
    const file = join(folder.path, `n${i + 1}.yaml`)
    mkdirSync(join(folder.path, `n${i + 1}`), { recursive: true })
    writeFileSync(
      file,
      `node: { name: n${i + 1} }
cluster: { seeds: ["first.example:7701"], secret: ${secret}, deadKeptMs: ${DEAD_KEPT_MS} }
bootstrap: { expect: 3 }
dataDir: n${i + 1}
rpc: { bind: "${networks.addresses[i]}:7701" }
insecure: true
storage: { ballastBytes: 0 }
`,
    )
    const node = startCli(['node', 'start', '--config', file], { through: networks.within(i), withinMs: 600_000 })
    nodes.set(i, node)
    return node
  }
  const stop = async (i: number): Promise<void> => {
    nodes.get(i)?.child.kill('SIGTERM')
    await nodes.get(i)?.ended
  }
  /** Asked at node `i`, in its network. */
  const ask = async (i: number, ...args: string[]): Promise<string> => {
    const endpoint = `${networks.addresses[i]}:7701`
    const { code, stdout, stderr } = await runCli([...args, '--endpoints', endpoint], { through: networks.within(i) })
    if (code !== 0) throw new Error(stderr)
    return stdout
  }
  const states = async (i: number): Promise<string> => {
    const members = JSON.parse(await ask(i, 'members')) as { node: string; state: string }[]
    return members.map(({ node, state }) => `${node} ${state}`).join(', ')
  }
  const all = [0, 1, 2, 3, 4]
  const allSee = (who: readonly number[], wanted: string, withinMs?: number) =>
    until(
      `all see ${wanted}`,
      async () => {
        const seen = await Promise.all(who.map(states))
        if (seen.every((one) => one === wanted)) return true
        throw new Error(seen.join(' | '))
      },
      withinMs,
    )
  const said = (i: number, text: string): number => (nodes.get(i)?.stdout ?? '').split(text).length - 1
  const everybody = 'n1 alive, n2 alive, n3 alive, n4 alive, n5 alive'

  test('a seed whose name means nothing yet, then one that is down: said once, and the cluster begins when it is there', async () => {
    for (const i of [1, 2, 3, 4]) start(i)
    await until('the name is missed', () => [1, 2, 3, 4].every((i) => said(i, 'cannot resolve') > 0))
    networks.names({ 'first.example': networks.addresses[0] ?? '' })
    await until('the name is known', () => [1, 2, 3, 4].every((i) => said(i, 'resolved a seed name') > 0))
    start(0)
    await allSee(all, everybody)
    await ask(4, 'put', 'k', 'v')
    expect(await ask(1, 'get', 'k')).toBe('v\n')
    const ranges = JSON.parse(await ask(0, 'range', 'list')) as { voters: unknown[] }[]
    expect(ranges.map(({ voters }) => voters.length)).toEqual([3])
    for (const i of [1, 2, 3, 4]) expect(said(i, 'cannot resolve')).toBe(1)
  })

  test('a node with another secret is refused and told so once per peer; with the right one it is back', async () => {
    await stop(4)
    start(4, 'another one')
    await until('it is told', () => said(4, 'the peer uses a different cluster.secret') > 0)
    expect(await states(4)).toBe('n5 alive')
    await allSee([0, 1, 2, 3], 'n1 alive, n2 alive, n3 alive, n4 alive, n5 left')
    // The node contacts every member that it remembers, not only its seed.
    const rejections = nodes
      .get(4)!
      .stdout.split('\n')
      .filter((line) => line.includes('different cluster.secret'))
    const peers = rejections.map((line) => JSON.parse(line).address)
    expect(peers).toEqual([...new Set(peers)])
    await stop(4)
    start(4)
    await allSee(all, everybody)
  })

  test('halves that were cut for long see each other as dead, and agree within 30 s when they are healed', async () => {
    const cutAtMs = performance.now()
    networks.cutOff([3, 4])
    await allSee([0, 1, 2], 'n1 alive, n2 alive, n3 alive, n4 dead, n5 dead')
    await allSee([3, 4], 'n1 dead, n2 dead, n3 dead, n4 alive, n5 alive')
    const stores = async (i: number): Promise<string[]> =>
      (await ask(i, 'landscape', '-o', 'raw')).match(/^n\d/gm) ?? []
    await until('who is dead for long is no part of the landscape', async () => (await stores(0)).length === 3, 90_000)
    expect(performance.now() - cutAtMs).toBeGreaterThan(DEAD_KEPT_MS)
    networks.heal()
    await allSee(all, everybody, 30_000)
    const pictures = async () => Promise.all(all.map((i) => ask(i, 'landscape', '-o', 'raw')))
    await until('the landscapes are equal', async () => new Set(await pictures()).size === 1, 30_000)
    expect(await stores(4)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'])
  })
})
