import { afterEach, describe, expect, test } from '@jest/globals'
import { createSocket } from 'node:dgram'
import { existsSync, readFileSync } from 'node:fs'
import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { durableFile } from '@base-kv/storage'
import { until } from '@base-kv/test-kit'
import { type DatagramsOpener, openDatagrams } from '../src/index.ts'
import { LandscapeWriter } from '../src/landscape-entries.ts'
import { alive, freePort, startCluster, startNode, stateOf, stopAll, type TestNode } from './nodes.ts'

afterEach(stopAll)

describe('nodes on real sockets', () => {
  test('find each other through one seed and agree on the landscape', async () => {
    const nodes = await startCluster(5)
    const seen = (at: number) => nodes[at]!.overlay.landscape().stores.map(({ descriptor }) => descriptor.node)
    await until(() => nodes.every((_, i) => seen(i).length === 5))
    expect(new Set(seen(0))).toEqual(new Set(nodes.map(({ address }) => address)))
    for (const { overlay } of nodes) expect(overlay.landscape()).toEqual(nodes[0]!.overlay.landscape())
    expect(Object.isFrozen(nodes[0]!.overlay.landscape())).toBe(true)
  })

  test('a changed descriptor reaches every node', async () => {
    const nodes = await startCluster(4)
    await until(() => nodes.every(({ overlay }) => overlay.landscape().stores.length === 4))
    nodes[2]!.stores = [{ ...nodes[2]!.stores[0]!, attributes: { zone: 'b' } }]
    nodes[2]!.overlay.changed()
    const zoned = (node: (typeof nodes)[number]) =>
      node.overlay.landscape().stores.some(({ descriptor }) => descriptor.attributes?.['zone'] === 'b')
    await until(() => nodes.every(zoned))
  })

  test('a constantly changing descriptor is published at most five times a second', async () => {
    const node = await startNode()
    let notified = 0
    node.describe = () => {
      notified++
      return node.stores
    }
    const begun = performance.now()
    await until(() => {
      node.overlay.changed()
      return notified >= 4
    })
    expect(performance.now() - begun).toBeGreaterThan(3 * 200 - 5)
  })

  test('a node that was suspended during a report publishes later changes', async () => {
    let suspendedMs = 0
    const node = await startNode({ clock: { monotonicMs: () => performance.now() + suspendedMs, wallMs: Date.now } })
    node.describe = () => {
      suspendedMs = 60_000
      return node.stores
    }
    node.overlay.changed()
    await until(() => suspendedMs > 0)
    node.stores = [{ ...node.stores[0]!, attributes: { zone: 'b' } }]
    node.overlay.changed()
    const attributes = await until(() => {
      const [store] = node.overlay.landscape().stores
      return store?.descriptor.attributes
    })
    expect(attributes).toEqual({ zone: 'b' })
  })

  test('a member that has not answered for long is reported as silent, unless its range hibernates', async () => {
    const node = await startNode()
    const [store] = node.stores
    const range = (id: string, silentMs: readonly number[]) => {
      const progress = silentMs.map((ms, i) => ({ storeId: `s${i}`, state: 'replicate', matchIndex: 7, silentMs: ms }))
      return { id, role: 'Leader', state: 'Normal', progress }
    }
    const silent = () =>
      node.overlay
        .landscape()
        .stores[0]?.descriptor.ranges?.map(({ progress }) => progress?.map(({ silentMs }) => (silentMs ?? 0) > 2_000))
    node.stores = [{ ...store, ranges: [range('1_1', [40, 9_000]), range('1_2', [3_600_020, 3_600_060])] }]
    node.overlay.changed()
    await until(() => silent()?.length === 2)
    expect(silent()).toEqual([
      [false, true],
      [false, false],
    ])
  })

  test('continued silence is not republished', () => {
    const written: string[] = []
    const writer = new LandscapeWriter((key) => written.push(key) > 0)
    const report = (silentMs: number, atMs: number): string[] => {
      const progress = [
        { storeId: 's1', silentMs: 40 },
        { storeId: 's2', silentMs },
      ]
      writer.report([{ id: 's0', ranges: [{ id: '1_1', progress }] }], atMs)
      return written.splice(0).filter((key) => key.startsWith('u/'))
    }
    expect(report(60, 0)).toHaveLength(1)
    expect(report(6_060, 6_000)).toHaveLength(1)
    expect(report(12_060, 12_000)).toEqual([])
    expect(report(30, 18_000)).toHaveLength(1)
  })

  test('replayed packets do not revive a member that left', async () => {
    const again: (() => void)[] = []
    const recording: DatagramsOpener = (bind, deps) =>
      openDatagrams(bind, {
        ...deps,
        onDatagram(bytes) {
          const packet = Uint8Array.from(bytes)
          again.push(() => deps.onDatagram(packet))
          deps.onDatagram(bytes)
        },
      })
    const seer = await startNode({ openDatagrams: recording })
    const [stays, leaves] = await Promise.all([1, 2].map(() => startNode({ seeds: [seer.address] })))
    await until(() => alive(seer).length === 3 && seer.overlay.landscape().stores.length === 3)
    await leaves!.leave()
    await until(() => stateOf(seer, leaves!) === 'left')
    for (const receive of [...again]) receive()
    // Later updates are still received.
    stays!.stores = [{ ...stays!.stores[0]!, version: 'news' }]
    stays!.overlay.changed()
    await until(() => seer.overlay.landscape().stores.some(({ descriptor }) => descriptor.version === 'news'))
    expect(again.length).toBeGreaterThan(5)
    expect([stateOf(seer, stays!), stateOf(seer, leaves!)]).toEqual(['alive', 'left'])
    expect(stateOf(stays!, leaves!)).toBe('left')
  })

  test('a killed node is declared dead and its stores are marked; a node that leaves is removed', async () => {
    const nodes = await startCluster(4)
    await until(() => nodes.every(({ overlay }) => overlay.landscape().stores.length === 4))
    const [a, b, killed, leaving] = nodes
    await killed!.kill()
    await until(() => [a!, b!, leaving!].every((node) => stateOf(node, killed!) === 'dead'))
    const marked = a!.overlay.landscape().stores.find(({ host }) => host === killed!.host)
    expect(marked?.live).toBe(false)
    const goodbye = leaving!.leave()
    await until(() => [a!, b!].every((node) => stateOf(node, leaving!) === 'left'))
    await goodbye
    await until(() => a!.overlay.landscape().stores.every(({ host }) => host !== leaving!.host))
  })

  test('a process that starts again at the same address replaces the old one, and its store is the one that is shown', async () => {
    const nodes = await startCluster(3)
    const [a, , old] = nodes
    await until(() => a!.overlay.landscape().stores.length === 3)
    await old!.kill()
    const again = await startNode({ bind: old!.address, seeds: [a!.address] })
    again.stores = [{ ...old!.stores[0]!, hostId: again.host, version: 'new' }]
    again.overlay.changed()
    await until(() => stateOf(a!, old!) === 'left' && stateOf(a!, again) === 'alive')
    await until(() => a!.overlay.landscape().stores.some(({ descriptor }) => descriptor.version === 'new'))
    expect(a!.overlay.landscape().stores.filter(({ descriptor }) => descriptor.node === old!.address)).toHaveLength(1)
  })

  test('a store of 10,000 ranges is seen whole by the others', async () => {
    const nodes = await startCluster(3)
    const voters = nodes.map(({ host }) => host)
    const ranges = Array.from({ length: 10_000 }, (_, i) => ({
      id: `117800189594321032_${2n ** 63n + BigInt(i)}`,
      role: 'Leader',
      state: 'Normal',
      startKey: Buffer.from(`tenant-${i}/inbox`),
      endKey: Buffer.from(`tenant-${i + 1}/inbox`),
      config: { voters },
      appliedIndex: 100 + i,
      progress: voters.map((storeId) => ({ storeId, state: 'replicate', matchIndex: 100 + i })),
      statistics: { dataSize: 1e6, keys: 1e4, walSize: 1e5, reads: 17.3, writes: 3.1, ioDensity: 12, ioLatency: 3e5 },
    }))
    nodes[0]!.stores = [{ ...nodes[0]!.stores[0]!, ranges }]
    nodes[0]!.overlay.changed()
    const count = (at: number) =>
      nodes[at]!.overlay.landscape().stores.find(({ host }) => host === nodes[0]!.host)?.descriptor.ranges?.length
    await until(() => count(1) === 10_000 && count(2) === 10_000)
    const [range] = nodes[1]!.overlay.landscape().stores.find(({ host }) => host === nodes[0]!.host)!.descriptor.ranges!
    expect(range).toMatchObject({ id: ranges[0]!.id, role: 'Leader', appliedIndex: 100, statistics: { keys: 1e4 } })
    expect(nodes[0]!.lines.filter((line) => line.includes('too many ranges'))).toEqual([])
  })
})

describe('overrides and balancer state', () => {
  const bytes = (text: string) => Buffer.from(text)
  const texts = (node: TestNode) => [...node.overlay.choices()].map(([key, value]) => `${key} ${Buffer.from(value)}`)
  const choose = (node: TestNode, choices: Record<string, string>) =>
    node.overlay.choose(new Map(Object.entries(choices).map(([key, text]) => [key, bytes(text)])))

  test('the latest override reaches every node, and writes and removals survive a full restart', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'base-kv-proposals-'))
    const path = (i: number) => join(folder, `${i}.json`)
    const file = (i: number) => durableFile(path(i))
    const first = await startNode({ proposalsFile: file(1) })
    const second = await startNode({ proposalsFile: file(2), seeds: [first.address] })
    await choose(first, { split: 'on', merge: 'on' })
    await until(() => texts(second).length === 2)
    await choose(second, { split: 'off', merge: '' })
    await until(() => texts(first).join() === 'split off')
    await Promise.all([first.kill(), second.kill()])
    const again = await startNode({ proposalsFile: file(1) })
    expect(texts(again)).toEqual(['split off'])
    await again.kill()
    await writeFile(path(1), '{"version":1,"regi')
    const corrupt = await startNode({ proposalsFile: file(1) })
    expect(texts(corrupt)).toEqual([])
    expect(corrupt.lines.some((line) => line.includes('cannot read the stored overrides'))).toBe(true)
    const other = await startNode({ proposalsFile: file(2), seeds: [corrupt.address] })
    await until(() => texts(corrupt).join() === 'split off')
    expect(texts(other)).toEqual(['split off'])
    await Promise.all([corrupt.kill(), other.kill()])
    await rm(folder, { recursive: true })
  })

  test('an override is acknowledged once two disks have it, so it survives the loss of either', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'base-kv-choices-'))
    const files = [0, 1, 2].map((i) => join(folder, `${i}.json`))
    const nodes: TestNode[] = []
    for (const path of files) {
      nodes.push(await startNode({ proposalsFile: durableFile(path), seeds: nodes.map(({ address }) => address) }))
    }
    await until(() => nodes.every((node) => alive(node).length === 3))
    expect(await choose(nodes[0]!, { split: 'off' })).toBe('accepted')
    const texts = files.map((file) => (existsSync(file) ? readFileSync(file, 'utf8') : ''))
    expect(texts[0]).toContain('"split"')
    expect(texts.filter((text) => text.includes('"split"')).length).toBeGreaterThanOrEqual(2)
    await Promise.all(nodes.map((node) => node.kill()))
    await rm(folder, { recursive: true })
  })

  test('a disk whose write failed does not count, and gets the override when it works again', async () => {
    const disks = [0, 1, 2].map(() => ({ isFull: false, text: '' }))
    const nodes: TestNode[] = []
    for (const disk of disks) {
      const write = async (text: string) => {
        if (disk.isFull) throw new Error('ENOSPC')
        disk.text = text
      }
      const proposalsFile = { path: 'overrides', read: async () => undefined, write, putAside: async () => {} }
      nodes.push(await startNode({ proposalsFile, seeds: nodes.map(({ address }) => address) }))
    }
    await until(() => nodes.every((node) => alive(node).length === 3))
    const chooseWith = (key: string, full: number[]) => {
      for (const [at, disk] of disks.entries()) disk.isFull = full.includes(at)
      return choose(nodes[0]!, { [key]: 'on' })
    }
    expect(await chooseWith('first', [0])).toBe('accepted')
    expect(disks.map(({ text }) => text.includes('first'))).toEqual([false, true, true])
    expect(await chooseWith('second', [1, 2])).toBe('notSpread')
    expect(await chooseWith('third', [0, 1])).toBe('notSpread')
    await expect(chooseWith('fourth', [0, 1, 2])).rejects.toMatchObject({ code: 'OutcomeUnknown' })
    for (const disk of disks) disk.isFull = false
    await Promise.all(nodes.map((node) => node.kill()))
    expect(disks.map(({ text }) => text.includes('fourth'))).toEqual([true, true, true])
  })

  test('a single node accepts an override; one whose peers are all down reports that it did not spread', async () => {
    const [a, b] = await startCluster(2)
    await until(() => alive(a!).length === 2)
    await b!.kill()
    expect(await choose(a!, { split: 'off' })).toBe('notSpread')
    const alone = await startNode()
    expect(await choose(alone, { split: 'off' })).toBe('accepted')
  })

  test('of two concurrent overrides one wins everywhere, and a writer that lost before its reply is told so', async () => {
    const nodes = await startCluster(3)
    await until(() => nodes.every((node) => alive(node).length === 3))
    const outcomes = await Promise.all(nodes.map((node, i) => choose(node, { split: `${i}`, merge: 'same' })))
    await until(() => new Set(nodes.map((node) => texts(node).toSorted().join())).size === 1)
    const winner = Number(texts(nodes[0]!).toSorted()[1]!.split(' ')[1])
    expect(outcomes[winner]).toBe('accepted')
    expect(outcomes.every((outcome) => outcome === 'accepted' || outcome === 'overtaken')).toBe(true)
  })

  test('a state is seen with its host, and disappears when it is deleted', async () => {
    const [a, b] = await startCluster(2)
    a!.overlay.reportState('split', bytes('enabled'))
    await until(() => b!.overlay.states().length === 1)
    expect(b!.overlay.states()).toEqual([
      { host: a!.host, live: true, key: 'split', value: new Uint8Array(bytes('enabled')) },
    ])
    a!.overlay.reportState('split', null)
    await until(() => b!.overlay.states().length === 0)
  })
})

describe('a secret', () => {
  test('encrypts everything and can be rotated; a wrong one is rejected and logged', async () => {
    const nodes = await startCluster(2, { secret: 'old' })
    const both = await startNode({ secret: 'new,old', seeds: [nodes[0]!.address] })
    // Nodes with only the old secret cannot decrypt packets encrypted with the new one.
    const outsider = await startNode({ secret: 'wrong', seeds: [nodes[0]!.address] })
    const bare = await startNode({ seeds: [nodes[0]!.address] })
    await until(() => outsider.lines.some((line) => line.includes('cluster.secret')))
    await until(() => bare.lines.some((line) => line.includes('cluster.secret')))
    expect(alive(outsider)).toEqual([outsider.address])
    expect(alive(nodes[0]!)).toHaveLength(2)
    expect(alive(both)).not.toContain(outsider.address)
    expect(outsider.lines.filter((line) => line.includes('cluster.secret'))).toHaveLength(1)
  })

  test('nodes with "old,new" and "new,old" understand each other', async () => {
    const first = await startNode({ secret: 'old,new' })
    const second = await startNode({ secret: 'new,old', seeds: [first.address] })
    await until(() => alive(first).length === 2 && alive(second).length === 2)
  })
})

describe('trouble at the start', () => {
  test('a seed that never answers and a name that does not resolve are logged once, and the node stays up', async () => {
    const seed = `127.0.0.1:${await freePort()}`
    const node = await startNode({ seeds: [seed, 'no-such-host.invalid:7701'] })
    await until(() => node.lines.some((line) => line.includes('cannot resolve')))
    const late = await startNode({ bind: seed })
    await until(() => alive(node).length === 2 && alive(late).length === 2)
    expect(node.lines.filter((line) => line.includes('cannot resolve'))).toHaveLength(1)
  })

  test('a seed given by name is met', async () => {
    const first = await startNode()
    const second = await startNode({ seeds: [first.address.replace('127.0.0.1', 'localhost')] })
    await until(() => alive(first).length === 2 && alive(second).length === 2)
  })

  test('another cluster refuses, and the reason is logged once', async () => {
    const first = await startNode()
    const outsider = await startNode({ cluster: 'other', seeds: [first.address] })
    await until(() => outsider.lines.some((line) => line.includes('another cluster')))
    expect(alive(first)).toHaveLength(1)
  })

  test('a wildcard address, and a taken UDP port, stop the start', async () => {
    await expect(startNode({ address: '0.0.0.0:7701' })).rejects.toMatchObject({ code: 'BadConfig' })
    const socket = createSocket('udp4')
    const port = await freePort()
    await new Promise<void>((resolve) => socket.bind(port, '127.0.0.1', resolve))
    await expect(startNode({ bind: `127.0.0.1:${port}` })).rejects.toMatchObject({ code: 'BadConfig' })
    socket.close()
  })

  test('garbage by datagram is counted and changes nothing', async () => {
    const node = await startNode()
    const socket = createSocket('udp4')
    for (let i = 0; i < 200; i++) {
      const bytes = Buffer.alloc(i * 7, i)
      socket.send(bytes, Number(node.address.split(':')[1]), '127.0.0.1')
    }
    await until(() => Object.values(node.overlay.counts()).some((count) => count > 20))
    socket.close()
    expect(alive(node)).toEqual([node.address])
  })
})
