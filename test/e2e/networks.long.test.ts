/** Nodes in network namespaces of their own: an unresolvable seed, a wrong secret and a partition. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { SeparateNetworks, whyNoNetworks, until } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'
import { openTunnel, type Tunnel } from '../harness/tunnel.ts'

const why = whyNoNetworks()
if (why !== null) process.stderr.write(`skipped, nodes with networks of their own: ${why}\n`)

/** After this time the stores of a dead node leave the landscape. */
const DEAD_KEPT_MS = 10_000

;(why === null ? describe : describe.skip)('five nodes, each with a network of its own', () => {
  let cluster: TestCluster
  let networks: SeparateNetworks
  let tunnels: Tunnel[] = []
  const all = [0, 1, 2, 3, 4]
  const name = (i: number) => `n${i + 1}`
  const address = (i: number) => `${networks.addresses[i]}:7701`

  beforeAll(async () => {
    networks = new SeparateNetworks(all.length)
    cluster = await TestCluster.reserve({ nodes: all.length, failover: true })
    tunnels = await Promise.all(all.map((i) => openTunnel(networks.within(i), address(i))))
  })
  afterAll(async () => {
    await cluster?.close()
    for (const tunnel of tunnels) tunnel[Symbol.dispose]()
    networks?.[Symbol.dispose]()
  })

  const start = (i: number, secret = 'a secret') =>
    cluster.startNode(name(i), {
      through: networks.within(i),
      settings: {
        cluster: { seeds: ['first.example:7701'], secret, deadKeptMs: DEAD_KEPT_MS },
        bootstrap: { expect: 3 },
        rpc: { bind: address(i) },
        insecure: true,
      },
    })
  const stop = (i: number) => cluster.stop(name(i))
  /** Runs a command in the network of node `i`. */
  const runAt = (i: number, ...args: string[]) =>
    cluster.ok([...args, '--endpoints', address(i)], { through: networks.within(i) })
  /** For commands that contact only node `i`. */
  const ask = (i: number, ...args: string[]) =>
    cluster.ok([...args, '--endpoints', tunnels[i]!.address], { inProcess: true })
  const states = async (i: number): Promise<string> => {
    const members = JSON.parse(await ask(i, 'members')) as { node: string; state: string }[]
    return members.map(({ node, state }) => `${node} ${state}`).join(', ')
  }
  const allSee = (who: readonly number[], wanted: string) =>
    until(`all see ${wanted}`, async () => {
      const seen = await Promise.all(who.map(states))
      if (seen.every((one) => one === wanted)) return true
      throw new Error(seen.join(' | '))
    })
  const said = (i: number, text: string): number => cluster.logText(name(i)).split(text).length - 1
  const allAlive = 'n1 alive, n2 alive, n3 alive, n4 alive, n5 alive'

  test('they bootstrap through a late seed, refuse a wrong secret, and converge after a long partition', async () => {
    // The seed's name does not resolve, and then the seed is down. Each node logs the former once.
    for (const i of [1, 2, 3, 4]) start(i)
    await until('the name is missed', () => [1, 2, 3, 4].every((i) => said(i, 'cannot resolve') > 0))
    networks.names({ 'first.example': networks.addresses[0] ?? '' })
    await until('the name is known', () => [1, 2, 3, 4].every((i) => said(i, 'resolved a seed name') > 0))
    start(0)
    await allSee(all, allAlive)
    await runAt(4, 'put', 'k', 'v')
    expect(await runAt(1, 'get', 'k')).toBe('v\n')
    const ranges = JSON.parse(await runAt(0, 'range', 'list')) as { voters: unknown[] }[]
    expect(ranges.map(({ voters }) => voters.length)).toEqual([3])
    for (const i of [1, 2, 3, 4]) expect(said(i, 'cannot resolve')).toBe(1)

    // A node with another secret is refused, and logs that once per peer.
    await stop(4)
    start(4, 'another one')
    await until('it is told', () => said(4, 'the peer uses a different cluster.secret') > 0)
    expect(await states(4)).toBe('n5 alive')
    await allSee([0, 1, 2, 3], 'n1 alive, n2 alive, n3 alive, n4 alive, n5 left')
    // The node contacts every member that it remembers, not only its seed.
    const rejections = cluster
      .logText('n5')
      .split('\n')
      .filter((line) => line.includes('different cluster.secret'))
    const peers = rejections.map((line) => JSON.parse(line).address)
    expect(peers).toEqual([...new Set(peers)])
    await stop(4)
    start(4)
    await allSee(all, allAlive)

    // The two sides of a partition see each other as dead, and agree again after it heals.
    const partitionedAtMs = performance.now()
    networks.cutOff([3, 4])
    await allSee([0, 1, 2], 'n1 alive, n2 alive, n3 alive, n4 dead, n5 dead')
    await allSee([3, 4], 'n1 dead, n2 dead, n3 dead, n4 alive, n5 alive')
    const stores = async (i: number): Promise<string[]> =>
      (await ask(i, 'landscape', '-o', 'raw')).match(/^n\d/gm) ?? []
    await until('the dead nodes leave the landscape', async () => (await stores(0)).length === 3, 90_000)
    expect(performance.now() - partitionedAtMs).toBeGreaterThan(DEAD_KEPT_MS)
    networks.heal()
    await allSee(all, allAlive)
    const landscapes = async () => Promise.all(all.map((i) => ask(i, 'landscape', '-o', 'raw')))
    await until('the landscapes are equal', async () => new Set(await landscapes()).size === 1)
    expect(await stores(4)).toEqual(['n1', 'n2', 'n3', 'n4', 'n5'])
  }, 400_000)
})
