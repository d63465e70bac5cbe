/** The commands of a first session, on a local cluster of three processes. Each test leaves all of them running. */
import { afterAll, beforeAll, describe, expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { runs, TestCluster } from '../harness/cluster.ts'

describe('a first session', () => {
  let cluster: TestCluster
  beforeAll(async () => {
    cluster = await TestCluster.up()
    // The tests rely on who leads, and this balancer moves leadership away from restarted or slow nodes.
    await ok(['balancer', 'disable', 'range-leader'])
  })
  afterAll(() => cluster?.close())

  // The main commands run as processes; their variants and output formats run inside the test.
  const run = (args: string[]) => cluster.run(args, { inProcess: true })
  const ok = (args: string[]) => cluster.ok(args, { inProcess: true })
  // A new client each time, because `--fresh` replaces the cluster.
  const client = () => cluster.client({ timeoutMs: 60_000 })
  const read = async (key: string) => `${Buffer.from((await client().get(key))!)}`

  test('three processes run, each named in cluster.json', () => {
    const nodes = cluster.nodes()
    expect(nodes.map((node) => node.name)).toEqual(['n1', 'n2', 'n3'])
    expect(nodes.map((node) => node.rpc)).toEqual(cluster.endpoints)
    expect(nodes.map((node) => node.admin)).toEqual([1, 2, 3].map((i) => `127.0.0.1:${cluster.basePort + 390 + i}`))
    expect(nodes.every((node) => runs(node.pid))).toBe(true)
  })

  test('a second `cluster up` says that it runs already and changes nothing', async () => {
    const before = cluster.nodes()
    const out = await cluster.ok(['cluster', 'up', '--detach'])
    expect(out).toContain('already running')
    expect(cluster.nodes()).toEqual(before)
  })

  test('put, get, delete, scan, compare-and-set', async () => {
    // The keys of the other tests sort before these.
    await cluster.ok(['put', 'greeting', 'hello'])
    expect(await cluster.ok(['get', 'greeting'])).toBe('hello\n')
    expect(JSON.parse(await ok(['get', 'greeting', '-o', 'json']))).toEqual({ key: 'greeting', value: 'hello' })
    await ok(['put', 'hex:00ff', 'base64:AAEC'])
    expect(await ok(['get', 'hex:00ff', '-o', 'table'])).toContain('hex:000102')
    await cluster.ok(['put', 'from-stdin', '--file', '-'], { stdin: 'piped' })
    await cluster.replicated()
    expect(await ok(['get', 'from-stdin', '--consistency', 'stale'])).toBe('piped\n')
    expect(await cluster.ok(['scan', '--start', 'f', '--keys-only', '-o', 'raw'])).toBe('from-stdin\ngreeting\n')
    expect(await ok(['scan', '--prefix', 'g', '-o', 'yaml'])).toBe('- key: greeting\n  value: hello\n')
    expect(JSON.parse(await ok(['scan', '--limit', '1']))).toHaveLength(1)

    await cluster.ok(['cas', 'greeting', '--expect', 'hello', '--value', 'hi'])
    const refused = await run(['cas', 'greeting', '--expect', 'hello', '--value', 'no'])
    expect(refused.code).toBe(3)
    expect(refused.stderr).toMatch(/^error NOT_MATCHED: .*"hi"/)
    await ok(['cas', 'new', '--absent', '--value', '1'])
    expect((await run(['cas', 'new', '--absent', '--value', '2'])).code).toBe(3)

    await cluster.ok(['del', 'greeting'])
    await ok(['del', 'greeting'])
    const absent = await cluster.run(['get', 'greeting'])
    expect(absent.code).toBe(3)
    expect(absent.stdout).toBe('')
    expect(absent.stderr).toMatch(/^error NOT_FOUND: key "greeting" not found; /)
  })

  test('every inspecting command answers as a table and as JSON', async () => {
    for (const command of [
      ['status'],
      ['members'],
      ['landscape'],
      ['range', 'list'],
      ['version'],
      ['cluster', 'status'],
    ]) {
      const json: unknown = JSON.parse(await ok([...command, '-o', 'json']))
      expect(JSON.stringify(json)).toContain('n1')
      expect(await cluster.ok([...command, '-o', 'table'], { inProcess: command[0] !== 'status' })).toContain('n1')
    }
    expect(await ok(['members', '-o', 'yaml'])).toContain('n1')
    expect(await ok(['members', '-o', 'raw'])).toMatch(/^n1\t.*\talive$/m)
    const members = JSON.parse(await ok(['members'])) as { node: string; state: string }[]
    expect(members.map(({ node, state }) => `${node} ${state}`)).toEqual(['n1 alive', 'n2 alive', 'n3 alive'])
  })

  test('leadership is transferred by node name and by store ID prefix', async () => {
    await cluster.replicated()
    const before = await cluster.range()
    const [first, second] = before.voters.filter((voter) => voter.node !== before.leader!.node)
    const moved = JSON.parse(await cluster.ok(['range', 'transfer', '--to', first!.node])) as { ver: number }
    expect(typeof moved.ver).toBe('number')
    expect(await cluster.leader()).toBe(first!.node)
    await ok(['range', 'transfer', '--range', before.id, '--to', second!.store.slice(0, 8), '--pin-for', '0'])
    expect(await cluster.leader()).toBe(second!.node)
  })

  test('the cluster survives a killed leader, which restarts and catches up', async () => {
    await client().put('before', 'the kill')
    const victim = await cluster.leader()
    const { pid } = cluster.node(victim)
    await cluster.ok(['cluster', 'kill', 'leader'])
    expect(runs(pid)).toBe(false)
    expect(await cluster.ok(['get', 'before'])).toBe('the kill\n')
    await client().put('after', 'the kill')

    const { stdout } = await run(['cluster', 'status', '-o', 'json'])
    const { nodes } = JSON.parse(stdout) as { nodes: { name: string; state: string; exit: { signal: string } }[] }
    expect(nodes.find((node) => node.name === victim)).toMatchObject({ state: 'stopped', exit: { signal: 'SIGKILL' } })
    expect((await cluster.run(['cluster', 'kill', victim])).code).toBe(69)

    await cluster.ok(['cluster', 'start', victim])
    await cluster.caughtUp(victim)
    expect(cluster.node(victim).pid).not.toBe(pid)
  })

  test('one command stops or starts several nodes', async () => {
    expect(await cluster.ok(['cluster', 'stop', 'n3', 'n1'])).toBe('stopped n3\nstopped n1\n')
    expect(await cluster.ok(['cluster', 'start', 'n3', 'n1'])).toMatch(/^n3 is serving[^]*^n1 is serving/m)
    for (const name of ['n1', 'n3']) await cluster.caughtUp(name)
  })

  test('a paused node is noticed and comes back', async () => {
    const paused = await cluster.leader()
    await cluster.ok(['cluster', 'pause', 'leader'])
    await client().put('during', 'the pause')
    const status = await ok(['cluster', 'status', '-o', 'table'])
    expect(status).toMatch(new RegExp(`${paused} .*paused`))
    // `resume leader` means the paused node, although another node leads by now.
    expect(await cluster.ok(['cluster', 'resume', 'leader'])).toContain(`resumed ${paused}`)
    await cluster.caughtUp(paused)
  })

  test('a wiped node returns without a vote, and is added again', async () => {
    await client().put('before', 'the wipe')
    const victim = (await cluster.range()).voters.find((voter) => voter.node === 'n2')!
    const running = await cluster.run(['cluster', 'wipe', 'n2'])
    expect(running.code).toBe(78)
    // The balancer would replace the wiped store at once.
    await ok(['balancer', 'disable', 'replica-count'])
    await cluster.ok(['cluster', 'stop', 'n2'])
    await cluster.ok(['cluster', 'wipe', 'n2'])
    await cluster.ok(['cluster', 'start', 'n2'])
    const apart = await cluster.range()
    expect(apart.voters.map((voter) => voter.store)).toContain(victim.store)
    expect(apart.replicas.map((replica) => replica.node)).not.toContain('n2')

    const changed = JSON.parse(await cluster.ok(['range', 'replicas', '--voters', 'n1,n2,n3'])) as {
      ver: number
    }
    expect(changed.ver).toBeGreaterThan(apart.ver)
    await until('n2 votes with its new store', async () =>
      (await cluster.range()).voters.some((voter) => voter.node === 'n2' && voter.store !== victim.store),
    )
    await cluster.caughtUp('n2')
    expect(await read('before')).toBe('the wipe')
    await ok(['balancer', 'enable', 'replica-count'])
  })

  test('down stops every process, up finds the data again, --fresh empties it', async () => {
    const pids = cluster.nodes().map((node) => node.pid)
    await client().put('before', 'the stop')
    await cluster.ok(['cluster', 'down'])
    expect(pids.filter(runs)).toEqual([])
    const down = await cluster.run(['get', 'before'])
    expect(down.code).toBe(69)
    expect(down.stderr).toMatch(/^error UNREACHABLE: .*cluster up/)

    await cluster.ok(['cluster', 'up', '--detach'])
    expect(await ok(['get', 'before'])).toBe('the stop\n')
    for (const name of cluster.names) await cluster.stop(name, 'SIGKILL')
    await cluster.ok(['cluster', 'up', '--detach', '--fresh', '--base-port', String(cluster.basePort)])
    expect((await run(['get', 'before'])).code).toBe(3)
  })

  test('logs shows a node’s log', async () => {
    const text = await cluster.ok(['cluster', 'logs', 'n1', '-n', '500'])
    expect(text).toContain('serves')
    const line = (await ok(['cluster', 'logs', 'n1', '-n', '1', '--json'])).trim()
    expect(JSON.parse(line)).toHaveProperty('msg')
  })
})
