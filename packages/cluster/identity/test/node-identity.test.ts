import { randomUUID } from 'node:crypto'
import { setImmediate as settle } from 'node:timers/promises'
import { beforeEach, describe, expect, test } from '@jest/globals'
import { hostId, silentLog } from '@base-kv/base'
import { type Hello, NodeIdentity, restoredMembersFile } from '../src/index.ts'

interface Disk {
  node: string
  store: string
  epoch: string | null
  text?: string
  isFull?: boolean
}

const listening = new Map<string, () => Hello>()
beforeEach(() => listening.clear())

const disk = (node: string, epoch: string | null = '100'): Disk => ({ node, epoch, store: randomUUID() })

async function start(own: Disk, { address = `${own.node}:1`, bootstrapsAlone = false, isPartitioned = false } = {}) {
  const host = hostId(randomUUID())
  const store = {
    id: own.store,
    get epoch() {
      return own.epoch === null ? null : { epoch: own.epoch }
    },
  }
  const identity = new NodeIdentity(
    { host, node: own.node, address, bind: address, dataDir: '/data', bootstrapsAlone },
    {
      clock: { monotonicMs: () => 0, wallMs: () => Date.UTC(2026, 0) },
      log: silentLog,
      stores: new Map([['kv.store', store]]),
      file: {
        path: 'members.json',
        read: async () => own.text,
        async write(text) {
          if (own.isFull) throw new Error('ENOSPC')
          own.text = text
        },
      },
      identify: async (at) => (isPartitioned ? null : (listening.get(at)?.() ?? null)),
      async notify() {},
      onLostWrites() {},
      onChange() {},
      onEvicted() {},
    },
  )
  await identity.start()
  const hello = (dialled?: string): Hello => ({
    ...identity.introduce(dialled),
    hostId: host,
    node: own.node,
    address,
    stores: [{ id: own.store, name: 'kv.store', epoch: own.epoch ?? '' }],
  })
  listening.set(address, hello)
  const meet = async (peer: { hello: typeof hello }) => {
    identity.admit(peer.hello(address))
    await settle()
    return identity.admit(peer.hello(address)).kind
  }
  return { identity, host, hello, meet }
}

describe('copies', () => {
  test.each([1, 5, 100])('a node is admitted after %i restarts that its peer did not see', async (restarts) => {
    const [peer, n2] = [await start(disk('n1')), disk('n2')]
    await peer.meet(await start(n2))
    for (let i = 1; i < restarts; i++) await start(n2)
    expect(await peer.meet(await start(n2))).toBe('admitted')
  })

  test('a stale copy is refused at the same address, after restarts of the copy and of the peer', async () => {
    const [n1, n2] = [disk('n1'), disk('n2')]
    await start(n2)
    const copy = { ...n2 }
    await (await start(n1)).meet(await start(n2))
    const peer = await start(n1)
    for (let i = 0; i < 3; i++) {
      const stale = await start(copy)
      expect(await peer.meet(stale)).toBe('copy')
      expect(peer.identity.blocks(stale.host)).toBe(true)
    }
    expect(await peer.meet(await start(n2))).toBe('admitted')
  })

  test('a late handshake of the process before a restart is refused, but is no conflict', async () => {
    const [peer, n2] = [await start(disk('n1')), disk('n2')]
    const before = await start(n2)
    const copy = { ...n2 }
    await peer.meet(await start(n2))
    expect(await peer.meet(before)).toBe('copy')
    expect(peer.identity.conflicts()).toEqual([])
    await peer.meet(await start(copy))
    expect(peer.identity.conflicts()).toHaveLength(1)
  })

  test('a copy that finds its original running never starts again', async () => {
    const n2 = disk('n2')
    await start(n2)
    const copy = { ...n2 }
    await expect(start(copy, { address: 'other:1' })).rejects.toThrow('the original is running at n2:1')
    listening.clear()
    await expect(start(copy, { address: 'other:1' })).rejects.toThrow('is a copy')
  })

  test('a peer blocks a copy of a running node from its first handshake on', async () => {
    const [peer, n2] = [await start(disk('n1')), disk('n2')]
    const original = await start(n2)
    await peer.meet(original)
    const copy = await start({ ...n2 }, { address: 'other:1', isPartitioned: true })
    expect(peer.identity.admit(copy.hello()).kind).toBe('pending')
    expect(peer.identity.blocks(copy.host)).toBe(true)
    expect(await peer.meet(copy)).toBe('copy')
    expect(peer.identity.blocks(original.host)).toBe(false)
  })

  test('after a move, the process at the old address is blocked', async () => {
    const [peer, n2] = [await start(disk('n1')), disk('n2')]
    const original = await start(n2)
    await peer.meet(original)
    listening.clear()
    expect(await peer.meet(await start({ ...n2 }, { address: 'other:1' }))).toBe('admitted')
    expect(peer.identity.blocks(original.host)).toBe(true)
    expect(await peer.meet(original)).toBe('copy')
  })

  test('a node that rebuilt a corrupt file is admitted by a peer that missed that run', async () => {
    const [peer, n2] = [await start(disk('n1')), disk('n2')]
    await peer.meet(await start(n2))
    await start(Object.assign(n2, { text: '{' }))
    expect(await peer.meet(await start(n2))).toBe('admitted')
  })

  test.each([{ isFull: true }, { text: '{"version":1' }])(
    'a node with %j is not mistaken for a copy',
    async (fault) => {
      const [peer, n2] = [await start(disk('n1')), disk('n2')]
      await peer.meet(await start(n2))
      expect(await peer.meet(await start(Object.assign(n2, fault)))).toBe('admitted')
      n2.isFull = false
      expect(await peer.meet(await start(n2))).toBe('admitted')
    },
  )
})

describe('second clusters', () => {
  const alone = { bootstrapsAlone: true }
  async function memberThatKnewSeed() {
    const member = await start(disk('n2'))
    await member.meet(await start(disk('n1')))
    return member
  }

  test.each(['200', '50'])('a wiped seed with epoch %s yields, and the member does not', async (epoch) => {
    const member = await memberThatKnewSeed()
    const seed = await start(disk('n1', epoch), alone)
    expect(await member.meet(seed)).toBe('refused')
    await seed.meet(member)
    expect(seed.identity.eviction).toMatchObject({ kind: 'secondCluster', isAlone: true })
    expect(member.identity.eviction).toBeNull()
  })

  test('a member of the old cluster cannot stop a restored seed, unless its stores were wiped since', async () => {
    const [member, restored] = [await memberThatKnewSeed(), disk('n1', '200')]
    restored.text = restoredMembersFile([restored.store])
    await start(restored, alone)
    const seed = await start(restored, alone)
    expect(await seed.meet(member)).toBe('refused')
    expect(seed.identity.eviction).toBeNull()

    const wiped = await start({ ...restored, store: randomUUID() }, alone)
    await wiped.meet(member)
    expect(wiped.identity.eviction).toMatchObject({ kind: 'secondCluster' })
  })

  test('a seed that was removed before it came back empty also yields', async () => {
    const member = await memberThatKnewSeed()
    member.identity.forget(member.identity.members.map(({ id }) => id))
    const seed = await start(disk('n1', '200'), alone)
    await seed.meet(member)
    expect(seed.identity.eviction).toMatchObject({ kind: 'secondCluster' })
  })

  test('a bootstrap that finishes after the handshake is detected', async () => {
    const [member, empty] = [await memberThatKnewSeed(), disk('n1', null)]
    const seed = await start(empty, alone)
    expect(await seed.meet(member)).toBe('admitted')
    expect(seed.identity.epochOf('kv.store')).toBe('100')
    empty.epoch = '200'
    seed.identity.reviewClaims()
    expect(seed.identity.eviction).toMatchObject({ kind: 'secondCluster', isAlone: true })
  })

  test('a notice stops only a sibling that has joined the second cluster, and is never admitted', async () => {
    const seed = await start(disk('n1', '200'), alone)
    const evictionOf = async (epoch: string | null, isToSibling: boolean) => {
      const { identity } = await start(disk('n1-2', epoch))
      expect(identity.admit({ ...seed.hello(), secondCluster: { report: 'lost', isToSibling } }).kind).toBe('refused')
      expect([identity.members, identity.epochOf('kv.store')]).toEqual([[], epoch])
      return identity.eviction ?? undefined
    }
    expect(await evictionOf('200', true)).toMatchObject({ kind: 'secondCluster', hasJoined: true })
    expect(await evictionOf('200', false)).toBeUndefined()
    expect(await evictionOf('100', true)).toBeUndefined()
    expect(await evictionOf(null, true)).toBeUndefined()
  })

  test('an older cluster that never had a member here cannot stop a node', async () => {
    const seed = await start(disk('n1', '200'), alone)
    expect(await seed.meet(await start(disk('n2')))).toBe('refused')
    expect(seed.identity.eviction).toBeNull()
  })

  test('a member started on the disk of a former cluster cannot stop the seed', async () => {
    const obsolete = await memberThatKnewSeed()
    const seed = await start(disk('n1', '200'), alone)
    await seed.meet(await start(disk('n2', '200')))
    expect(await seed.meet(obsolete)).toBe('refused')
    expect(seed.identity.eviction).toBeNull()
  })
})
