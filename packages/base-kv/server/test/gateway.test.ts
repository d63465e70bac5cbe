import { describe, expect, test } from '@jest/globals'
import { KvError, limits, storeId, type StoreId, type Timers } from '@base-kv/base'
import type { Done, Range } from '@base-kv/range'
import type { Store } from '@base-kv/store'
import {
  Blocked,
  defaultGatewayOptions,
  type ForwardedWait,
  Gateway,
  type GatewayOptions,
  type GatewayReply,
  type GatewayRequest,
  AdmissionControl,
  type JoinQueue,
  Queued,
} from '../src/index.ts'

const id = (n: number) => storeId(`00000000-0000-4000-8000-00000000000${n}`)
const SELF = id(1)
const OTHER = id(2)

const request = (fields: Partial<GatewayRequest> = {}): GatewayRequest => ({
  store: 'kv.store',
  key: Buffer.from('k'),
  write: true,
  kind: 1,
  consistency: 0,
  body: Buffer.from('body'),
  ...fields,
})

/** One node with one range. The test controls its leadership and its connections. */
class Node {
  isLeader = false
  leader: StoreId | null = null
  hasRange = true
  confirmed = true
  /** The callbacks of local proposals, which the test completes. */
  readonly proposed: Done[] = []
  readonly reads: ((error: KvError | null) => void)[] = []
  query: () => Uint8Array | Promise<Uint8Array> = () => Buffer.from('read')
  /** Sent to other nodes. */
  readonly sent: {
    readonly to: StoreId
    readonly hops: number
    readonly reply: GatewayReply
    readonly wait: ForwardedWait | undefined
  }[] = []
  reachable: StoreId[] = []
  /** The remote leader according to the landscape. */
  directoryLeader: StoreId | null = null
  connected = true
  nowMs = 0
  readonly #due: { atMs: number; run: () => void }[] = []
  readonly gateway: Gateway

  constructor(options: Partial<GatewayOptions> = {}) {
    const node = this
    const range = {
      get isLeader() {
        return node.isLeader
      },
      get leader() {
        return node.leader
      },
      get confirmed() {
        return node.confirmed
      },
      propose: (_kind: number, _body: Uint8Array, done: Done) => void this.proposed.push(done),
      read: (_consistency: string, turn: (error: KvError | null) => void) => void this.reads.push(turn),
      query: () => this.query(),
      isFollowerQuery: () => false,
    } as unknown as Range
    const store = {
      id: SELF,
      pacer: { mayDelay: () => false },
      rangeOf: () => (this.hasRange ? range : undefined),
    } as unknown as Store
    const timers: Timers = {
      after: (delayMs, run) => {
        this.#due.push({ atMs: this.nowMs + delayMs, run })
        return () => {}
      },
    }
    this.gateway = new Gateway(
      { patienceMs: 3_000, parkedMax: 4, parkedBytesMax: 1_000, ...options },
      {
        stores: new Map([['kv.store', store]]),
        forwarder: {
          forward: (to, _request, hops, reply, wait) => {
            if (this.connected) this.sent.push({ to, hops, reply, wait })
            return this.connected
          },
          reachable: () => this.reachable,
        },
        directory: { leaderOfKey: () => this.directoryLeader, leaderOfRange: () => null, ranges: () => [] },
        clock: { monotonicMs: () => this.nowMs, wallMs: () => 0 },
        timers,
      },
    )
  }

  pass(ms: number): void {
    const untilMs = this.nowMs + ms
    for (;;) {
      const next = this.#due.filter((timer) => timer.atMs <= untilMs).sort((a, b) => a.atMs - b.atMs)[0]
      if (!next) break
      this.#due.splice(this.#due.indexOf(next), 1)
      this.nowMs = next.atMs
      next.run()
    }
    this.nowMs = untilMs
  }

  execute(fields: Partial<GatewayRequest> = {}): Answer {
    const answer = new Answer()
    this.gateway.execute(request(fields), answer.reply)
    return answer
  }

  forwarded(hops: number, fields: Partial<GatewayRequest> = {}): Answer {
    const answer = new Answer()
    this.gateway.executeForwarded(request(fields), hops, answer.reply)
    return answer
  }
}

class Answer {
  readonly got: { readonly code: string | null; readonly reply: string | null }[] = []
  readonly reply: GatewayReply = (error, response) => {
    this.got.push({ code: error?.code ?? null, reply: response ? Buffer.from(response).toString() : null })
  }

  get code(): string | null | undefined {
    return this.got[0]?.code
  }
}

const tryLater = () => new KvError('TryLater', 'not now')

describe('an operation is routed', () => {
  test('to the local replica if it leads', () => {
    const node = new Node()
    node.isLeader = true
    const answer = node.execute()
    node.proposed[0]!(null, Buffer.from('done'))
    expect(answer.got).toEqual([{ code: null, reply: 'done' }])
  })

  test('to the leader that the local replica knows, as the first hop', () => {
    const node = new Node()
    node.leader = OTHER
    const answer = node.execute()
    expect(node.sent).toMatchObject([{ to: OTHER, hops: 1 }])
    node.sent[0]!.reply(null, Buffer.from('done'))
    expect(answer.got).toEqual([{ code: null, reply: 'done' }])
  })

  test('to any node with the service if there is no local replica', () => {
    const node = new Node()
    node.hasRange = false
    node.reachable = [OTHER]
    node.execute()
    expect(node.sent).toMatchObject([{ to: OTHER, hops: 1 }])
  })

  test('to the leader in the landscape if there is no local replica, or it knows no leader', () => {
    const node = new Node()
    node.reachable = [SELF]
    node.directoryLeader = OTHER
    node.execute()
    node.hasRange = false
    node.execute()
    expect(node.sent).toMatchObject([{ to: OTHER }, { to: OTHER }])
  })

  test('back to the client, without a retry, if it is rejected with a position', () => {
    const [passesOn, leads] = [new Node(), new Node()]
    passesOn.leader = OTHER
    const positions: (number | undefined)[] = []
    passesOn.gateway.execute(request(), (_error, _response, position) => positions.push(position))
    passesOn.sent[0]!.reply(tryLater(), undefined, 9)
    leads.isLeader = true
    leads.gateway.execute(request(), (_error, _response, position) => positions.push(position))
    leads.isLeader = false
    leads.proposed[0]!(tryLater(), null, 0)
    expect(positions).toEqual([9, 0])
    passesOn.pass(10_000)
    leads.pass(10_000)
    expect([passesOn.sent.length, leads.proposed.length]).toEqual([1, 1])
  })

  test('to the local replica if it is a stale read', () => {
    const node = new Node()
    node.leader = OTHER
    const answer = node.execute({ write: false, consistency: 2 })
    node.reads[0]!(null)
    expect(answer.got).toEqual([{ code: null, reply: 'read' }])
    expect(node.sent).toEqual([])
  })

  test('nowhere if its service is unknown', () => {
    expect(new Node().execute({ store: 'dist.worker' }).code).toBe('NotFound')
  })

  test('no further after its second hop, and is not parked', () => {
    const node = new Node()
    node.leader = OTHER
    expect(node.forwarded(2).code).toBe('TryLater')
    expect(node.sent).toEqual([])
    node.forwarded(1)
    expect(node.sent).toMatchObject([{ hops: 2 }])
    node.leader = null
    expect(node.forwarded(1).code).toBe('TryLater')
  })
})

describe('without a leader', () => {
  test('operations are parked, and continue as soon as one is elected', () => {
    const node = new Node()
    const answer = node.execute()
    node.pass(500)
    expect(answer.got).toEqual([])
    node.isLeader = true
    node.gateway.retryParked()
    node.pass(2)
    node.proposed[0]!(null, Buffer.from('done'))
    expect(answer.got).toEqual([{ code: null, reply: 'done' }])
  })

  test('retries do not extend the timeout', () => {
    const node = new Node()
    node.leader = OTHER
    const answer = node.execute()
    for (let at = 0; at < 2_900; at += 100) {
      node.sent.at(-1)!.reply(tryLater())
      node.pass(100)
      expect(answer.got).toEqual([])
    }
    node.sent.at(-1)!.reply(tryLater())
    node.pass(200)
    node.sent.at(-1)!.reply(tryLater())
    expect(answer.code).toBe('TryLater')
    expect(answer.got).toHaveLength(1)
  })

  test.each([
    [1_000, 800],
    [100, 80],
    [10_000, 3_050],
    [0, 0],
  ])('a caller with a deadline of %s ms learns within %s ms that nothing was applied', (timeoutMs, withinMs) => {
    const node = new Node()
    const answer = node.execute({ deadline: node.gateway.deadlineIn(timeoutMs) })
    expect(answer.got).toHaveLength(timeoutMs === 0 ? 1 : 0)
    node.pass(withinMs)
    expect(answer.got).toEqual([{ code: 'TryLater', reply: null }])
  })

  test('parked operations are bounded in number and bytes', () => {
    const node = new Node()
    const answers = Array.from({ length: 5 }, () => node.execute())
    expect(answers.map((answer) => answer.code)).toEqual([undefined, undefined, undefined, undefined, 'TryLater'])
    const large = new Node()
    const first = large.execute({ body: Buffer.alloc(900) })
    expect(large.execute({ body: Buffer.alloc(200) }).code).toBe('TryLater')
    expect(first.got).toEqual([])
    // Room again once they are answered.
    large.pass(3_100)
    expect(first.code).toBe('TryLater')
    expect(large.execute({ body: Buffer.alloc(200) }).got).toEqual([])
  })

  test('parked operations never stop the node from reading its clients', () => {
    const node = new Node(defaultGatewayOptions)
    const admission = new AdmissionControl(limits.clientOperationsMax)
    let isHeld = false
    const stream = { hold: () => void (isHeld = true), release: () => void (isHeld = false) }
    admission.join(stream)
    const codes: (string | undefined)[] = []
    for (let i = 0; i < 2 * limits.clientOperationsMax; i++) {
      admission.began(stream)
      node.gateway.execute(request(), (error) => {
        codes.push(error?.code)
        admission.answered()
      })
    }
    expect(isHeld).toBe(false)
    expect(new Set(codes)).toEqual(new Set(['TryLater']))
  })

  test('parked operations are rejected when the node stops', () => {
    const node = new Node()
    const answer = node.execute()
    node.gateway.close()
    expect(answer.code).toBe('TryLater')
    expect(node.execute().code).toBe('TryLater')
  })

  test('operations also wait for the leader of an unconfirmed range', () => {
    const node = new Node()
    node.isLeader = true
    node.confirmed = false
    const answer = node.execute()
    node.proposed[0]!(tryLater(), null)
    expect(answer.got).toEqual([])
    node.confirmed = true
    node.pass(60)
    node.proposed[1]!(null, Buffer.from('done'))
    expect(answer.got).toEqual([{ code: null, reply: 'done' }])
  })

  test('operations also wait for a connection to the leader', () => {
    const node = new Node()
    node.leader = OTHER
    node.connected = false
    const answer = node.execute()
    node.connected = true
    node.pass(60)
    expect(node.sent).toHaveLength(1)
    expect(answer.got).toEqual([])
  })
})

describe('a request with a wait limit of its own', () => {
  test.each(['execute', 'forwarded'] as const)('waits that long for a locked key: %s', (way) => {
    const node = new Node()
    node.isLeader = true
    const answer = way === 'execute' ? node.execute({ maxWaitMs: 20 }) : node.forwarded(1, { maxWaitMs: 20 })
    node.proposed[0]!(new Blocked('locked'), null)
    node.pass(19)
    expect(answer.got).toEqual([])
    node.pass(1)
    expect(answer.code).toBe('TryLater')
  })

  test('does not wait again after the leader has waited', () => {
    const node = new Node()
    node.leader = OTHER
    const answer = node.execute({ maxWaitMs: 20 })
    node.pass(21)
    node.sent[0]!.reply(tryLater())
    expect(answer.code).toBe('TryLater')
  })

  test('is not failed while its proposal is in flight', () => {
    const node = new Node()
    node.isLeader = true
    const answer = node.execute({ maxWaitMs: 20 })
    node.pass(1_000)
    node.proposed[0]!(null, Buffer.from('done'))
    expect(answer.got).toEqual([{ code: null, reply: 'done' }])
  })
})

describe('retries', () => {
  test.each(['TryLater', 'Unreachable', 'BadVersion'] as const)(
    '%s from another node is retried, because it was not applied',
    (code) => {
      const node = new Node()
      node.leader = OTHER
      const answer = node.execute()
      node.sent[0]!.reply(new KvError(code, 'no'))
      node.pass(60)
      expect(node.sent).toHaveLength(2)
      node.sent[1]!.reply(null, Buffer.from('done'))
      expect(answer.got).toEqual([{ code: null, reply: 'done' }])
    },
  )

  test.each(['OutcomeUnknown', 'DeadlineExceeded', 'InternalError', 'Corrupt', 'NoSpace', 'BadRequest'] as const)(
    '%s is never retried',
    (code) => {
      const node = new Node()
      node.leader = OTHER
      const answer = node.execute()
      node.sent[0]!.reply(new KvError(code, 'no'))
      node.pass(4_000)
      expect(node.sent).toHaveLength(1)
      expect(answer.got).toEqual([{ code, reply: null }])
    },
  )

  test("a local leader's full queue fails at once; lost leadership parks the operation", () => {
    const node = new Node()
    node.isLeader = true
    const full = node.execute()
    node.proposed[0]!(tryLater(), null)
    expect(full.code).toBe('TryLater')
    const lost = node.execute()
    node.isLeader = false
    node.proposed[1]!(tryLater(), null)
    expect(lost.got).toEqual([])
    const read = node.execute({ write: false })
    node.leader = OTHER
    node.gateway.retryParked()
    node.pass(2)
    expect(node.sent).toHaveLength(2)
    node.sent[1]!.reply(null, Buffer.from('done'))
    expect(read.got).toEqual([{ code: null, reply: 'done' }])
  })
})

test('a query that throws, at once or later, is answered once', async () => {
  const node = new Node()
  node.isLeader = true
  for (const query of [
    () => {
      throw new KvError('Corrupt', 'bad bytes')
    },
    () => Promise.reject(new KvError('Corrupt', 'bad bytes')),
  ]) {
    node.query = query
    const answer = node.execute({ write: false })
    node.reads.pop()!(null)
    await new Promise((resolve) => setImmediate(resolve))
    expect(answer.got).toEqual([{ code: 'Corrupt', reply: null }])
  }
})

test('operations that wait for a leader leave room for one that waits for a locked key', () => {
  const node = new Node()
  const answers = Array.from({ length: 5 }, () => node.execute())
  expect(answers.map(({ code }) => code)).toEqual([undefined, undefined, undefined, undefined, 'TryLater'])
  node.isLeader = true
  const blocked = node.execute()
  node.proposed[0]!(new Blocked('locked', 'key'), null)
  expect([blocked.code, node.gateway.parkedCount]).toEqual([undefined, 4])
  expect(answers.map(({ code }) => code)).toEqual([undefined, undefined, undefined, 'TryLater', 'TryLater'])
})

test('large operations that wait for one key give up their bytes to one that waits for another', () => {
  const node = new Node()
  node.isLeader = true
  const answers = ['hot', 'hot', 'other', 'hot'].map((key, index) => {
    const answer = node.execute({ body: Buffer.alloc(450) })
    node.proposed[index]!(new Blocked('locked', key), null)
    return answer
  })
  expect(answers.map(({ code }) => code)).toEqual([undefined, 'TryLater', undefined, 'TryLater'])
})

test('parked writes leave half of the bytes for writes in progress to others', () => {
  const body = Buffer.alloc(1024 * 1024)
  const node = new Node({ ...defaultGatewayOptions, writeBytesMax: 16 * body.length })
  const parked = Array.from({ length: 16 }, () => node.execute({ body })).filter(({ code }) => code === undefined)
  node.isLeader = true
  node.execute({ body })
  expect([parked.length, node.proposed.length]).toEqual([8, 1])
})

describe('a command in the queue of its service', () => {
  /** A leader whose service queues the first proposal. */
  function queued(send: (node: Node) => Answer) {
    const node = new Node()
    node.isLeader = true
    node.pass(1_000)
    const answer = send(node)
    const place = { sinceMs: Number.NaN, resume: () => {}, hasLeft: false }
    const join: JoinQueue = (_body, sinceMs, resume) => {
      Object.assign(place, { sinceMs, resume })
      return () => void (place.hasLeft = true)
    }
    node.proposed[0]!(new Queued('locked', 'key', join), null)
    return { node, answer, place }
  }

  test('is proposed again only when the service resumes it', () => {
    const { node, place } = queued((node) => node.execute())
    node.gateway.retryParked()
    node.pass(1_000)
    expect(node.proposed).toHaveLength(1)
    place.resume()
    expect([node.proposed.length, node.gateway.parkedCount]).toEqual([2, 0])
  })

  test.each([
    ['says how long it may wait', 2_000, 2_000],
    ['sets no limit', 0, 200],
  ])('leaves it in time if the node that forwarded it %s', (_, maxWaitMs, waitMs) => {
    const { node, answer, place } = queued((node) => node.forwarded(1, { maxWaitMs }))
    node.pass(waitMs - 1)
    expect([answer.code, place.hasLeft]).toEqual([undefined, false])
    node.pass(1)
    expect([answer.code, place.hasLeft]).toEqual(['TryLater', true])
  })

  test('takes its age and the rest of its time to the next leader', () => {
    const { node, place } = queued((node) => node.execute())
    node.pass(450)
    node.isLeader = false
    node.leader = OTHER
    node.pass(50)
    expect(place).toMatchObject({ sinceMs: 1_000, hasLeft: true })
    expect(node.sent).toMatchObject([{ wait: { waitedMs: 500, maxWaitMs: 2_500 } }])
  })

  test('keeps its age when the leader sends it back', () => {
    const node = new Node()
    node.leader = OTHER
    node.execute()
    node.pass(200)
    node.sent[0]!.reply(tryLater())
    node.pass(50)
    expect(node.sent.map(({ wait }) => wait?.waitedMs)).toEqual([0, 250])
  })
})

describe('a forwarded request whose range gets another leader', () => {
  const THIRD = id(3)

  function forwardRead(): { readonly node: Node; readonly answer: Answer } {
    const node = new Node()
    node.leader = OTHER
    return { node, answer: node.execute({ write: false }) }
  }

  test('is sent there if the former leader is silent, and is answered once', () => {
    const { node, answer } = forwardRead()
    node.pass(1_000)
    node.leader = null
    node.pass(1_000)
    expect(node.sent).toHaveLength(1)
    node.leader = THIRD
    node.pass(100)
    node.sent[0]!.reply(null, Buffer.from('late'))
    node.sent[1]!.reply(null, Buffer.from('new'))
    expect(node.sent[1]!.to).toBe(THIRD)
    expect(answer.got).toEqual([{ code: null, reply: 'new' }])
  })

  test('stays with a former leader that answers other requests', () => {
    const { node } = forwardRead()
    for (let count = 0; count < 10; count++) node.execute({ write: false })
    node.leader = THIRD
    for (const { reply } of node.sent.slice(1)) {
      node.pass(200)
      reply(null, Buffer.from('slow'))
    }
    expect(node.sent).toHaveLength(11)
  })
})
