/**
 * Checks inbox.store against arrays, for a client whose session moves between brokers. Requests from a broker that has lost
 * the session must be rejected without effect.
 */
import { usualIdOf } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { nameText } from '@base-kv/topics'
import { describeQueued, QueueModel } from './queue-model.ts'
import {
  endOf,
  inAnyRanges,
  isShort,
  mustBe,
  one,
  outlive,
  someLife,
  type User,
  type UserDeps,
  type UserKind,
} from './user.ts'

const { INBOX_DONE, NO_SESSION, CONFLICT, ABSENT, LIMIT_REACHED } = v1.InboxResult
const CLIENT = 'c'
const QUEUE_MAX = 6
/** Messages per fetch; fewer than a queue holds. */
const PAGE = 4
/** The identifiers that an update assigns begin here, above those that follow from sequence numbers. */
const OWN_IDS_FROM = 40_000
const HEIRS = ['one', 'two']

interface Will {
  readonly broker: string
  readonly text: string
  readonly claimed: boolean
}

export const inboxUser: UserKind = {
  paths: [nameText(CLIENT)],
  make: (tenant, deps) => new InboxUser(tenant, deps),
}

class InboxUser implements User {
  readonly #deps: UserDeps
  readonly #of: { readonly tenant: string; readonly client: string }
  #version: v1.SessionVersion.$Properties | null = null
  /** 'away': the client has disconnected. 'over': its session has also expired. */
  #is: 'there' | 'away' | 'over' = 'there'
  #expirySeconds = 0
  #will: Will | null = null
  #dropOldest = false
  #allowsBacklog = false
  #queue = new QueueModel()
  #qos0 = new QueueModel()
  #filters = new Set<string>()
  #incoming = new Map<number, string>()
  #stamp = 0
  #count = 0

  constructor(tenant: string, deps: UserDeps) {
    this.#deps = deps
    this.#of = { tenant, client: CLIENT }
  }

  async step(): Promise<void> {
    const { random } = this.#deps
    if (this.#version === null) return this.#moves(true)
    const steps =
      this.#is === 'there' ? this.#stepsThere : [() => this.#moves(random.below(3) === 0), () => this.#getsMessages()]
    await one(random, steps)()
    if (this.#is !== 'over') await this.#looks()
  }

  get #stepsThere(): readonly (() => Promise<void>)[] {
    return [
      () => this.#moves(this.#deps.random.below(3) === 0),
      () => this.#leaves(),
      () => this.#confirms(),
      () => this.#commits(),
      () => this.#sends(),
      () => this.#subscribes(),
      () => this.#receives(),
      () => this.#idles(),
      () => this.#leavesWill(),
      () => this.#takesWill(),
      () => this.#getsMessages(),
      () => this.#getsMessages(),
    ]
  }

  get #hasBacklog(): boolean {
    return this.#queue.messages.length > QUEUE_MAX
  }

  /**
   * Reconnects through another broker.
   * @param clean whether to start a new session
   */
  async #moves(clean: boolean): Promise<void> {
    const { random, state } = this.#deps
    const { inboxes } = state
    const former = this.#version
    const broker = `b${++this.#count}`
    // Whether a backlog with expired messages is still full depends on the last sweep, so it must go on accepting messages.
    const mustAccept = this.#hasBacklog && this.#queue.messages.some(({ isOver }) => isOver)
    const dropOldest = !mustAccept && random.below(2) === 0
    // A clock that jumps makes a brief absence a long one.
    const allowsBacklog = mustAccept || (!this.#deps.areClocksSet && random.below(3) > 0)
    const expirySeconds = someLife(this.#deps)
    const settings = { queueMax: QUEUE_MAX, dropOldest, allowsBacklog, expirySeconds }
    const { session } = await inboxes.attach({ ...this.#of, broker, clean, ...settings })
    const isNew = clean || this.#is === 'over'
    this.#version = session?.version ?? null
    this.#is = 'there'
    this.#dropOldest = dropOldest
    this.#allowsBacklog = allowsBacklog
    this.#expirySeconds = expirySeconds
    if (isNew) {
      this.#will = null
      this.#queue = new QueueModel()
      this.#qos0 = new QueueModel()
      this.#filters.clear()
      this.#incoming.clear()
    }
    if (former === null) return
    mustBe('whether a session begins', [former.incarnation !== this.#version?.incarnation], [isNew])
    const late = { ...this.#of, version: former }
    const refused = await Promise.all([
      inboxes.commit({ ...late, upTo: 1_000 }),
      inboxes.acknowledge({ ...late, broker: 'b', brokerCounter: this.#queue.messages[0]?.counter ?? 0 }),
      inboxes.subscribe({ ...late, subscriptions: [{ filter: 'late' }] }),
      inboxes.deleteIncoming(late),
      inboxes.detach(late),
      inboxes.delete(late),
    ])
    const results = refused.map(({ result }) => result)
    mustBe('what a former broker gets', results, [CONFLICT, CONFLICT, CONFLICT, CONFLICT, CONFLICT, CONFLICT])
  }

  /** Stays connected for longer than a short expiry interval, which ends the session only with `expiresAttached`. */
  async #idles(): Promise<void> {
    const { random, state } = this.#deps
    const expirySeconds = this.#expirySeconds
    if (!isShort(expirySeconds)) return
    if (random.below(3) === 0) {
      const request = { ...this.#of, broker: 'b', expirySeconds, expiresAttached: true }
      this.#version = (await state.inboxes.attach(request)).session?.version ?? null
      this.#is = 'over'
    }
    await outlive(this.#deps)
  }

  /** Disconnects, briefly or until the session expires. It may replace the interval that it attached with. */
  async #leaves(): Promise<void> {
    const { inboxes } = this.#deps.state
    const changed = this.#deps.random.below(2) === 0 ? someLife(this.#deps) : null
    const expirySeconds = changed ?? this.#expirySeconds
    const { session } = await inboxes.detach({ ...this.#of, version: this.#version, expirySeconds: changed })
    this.#version = session?.version ?? null
    this.#is = isShort(expirySeconds) ? 'over' : 'away'
    if (this.#is === 'over') await outlive(this.#deps)
  }

  /** Enqueues several messages with the same lifetime. */
  async #getsMessages(): Promise<void> {
    const { random, state } = this.#deps
    const acceptsBacklog = this.#allowsBacklog && !this.#dropOldest
    // As in `#moves`, a full backlog must hold no expired message.
    const life = this.#hasBacklog && !acceptsBacklog ? 0 : someLife(this.#deps)
    const expiresMs = endOf(life, this.#deps)
    const messages = Array.from({ length: 1 + random.below(3) }, () => {
      const brokerCounter = ++this.#count
      const packet = Buffer.from(String(brokerCounter))
      return { topic: 't', qos: random.below(3), broker: 'b', brokerCounter, packet, expiresMs }
    })
    const targets = [{ client: CLIENT, messages: messages.map((_, at) => at) }]
    const { results } = await state.inboxes.insert({ tenant: this.#of.tenant, messages, targets })
    if (this.#is === 'over') return mustBe('what becomes of messages to nobody', results ?? [], [NO_SESSION])
    const added = messages.map(({ qos, brokerCounter }) => {
      const room = { queueMax: QUEUE_MAX, dropOldest: this.#dropOldest, acceptsBacklog: acceptsBacklog && qos > 0 }
      return this.#queueOf(qos === 0).add(brokerCounter, life > 0, room)
    })
    mustBe('what becomes of messages', results ?? [], [added.includes(false) ? LIMIT_REACHED : INBOX_DONE])
    if (!isShort(life)) return
    for (const { qos, brokerCounter } of messages) this.#queueOf(qos === 0).end(brokerCounter)
    await outlive(this.#deps)
  }

  #queueOf(isQos0: boolean): QueueModel {
    return isQos0 ? this.#qos0 : this.#queue
  }

  /** Acknowledges one message by its packet identifier, assigning one first if needed, as a delivery does. */
  async #confirms(): Promise<void> {
    const { inboxes } = this.#deps.state
    const { messages } = this.#queue
    const message = messages[this.#deps.random.below(messages.length + 1)]
    const owned = { ...this.#of, version: this.#version }
    if (!message) {
      const { result } = await inboxes.acknowledge({ ...owned, messageId: 65_000 })
      mustBe('what becomes of an unknown confirmation', [result], [ABSENT])
    } else if (message.id === null) {
      const id = OWN_IDS_FROM + (++this.#count % 20_000)
      await inboxes.update({ ...owned, broker: 'b', brokerCounter: message.counter, messageId: id })
      message.id = id
    } else {
      const { message: gone } = await inboxes.acknowledge({ ...owned, messageId: message.id })
      mustBe('the confirmed message', [gone?.brokerCounter], [message.counter])
      this.#queue.messages = messages.filter((each) => each !== message)
    }
  }

  /** Marks messages as sent by the session's cursor, which also covers those before the first that it asks for. */
  async #sends(): Promise<void> {
    const { random, state } = this.#deps
    const owned = { ...this.#of, version: this.#version }
    const { messages } = await state.inboxes.fetch({ ...owned, limit: 100 })
    const sequences = (messages ?? []).map(({ sequence }) => sequence ?? 0)
    if (sequences.length === 0) return
    const [skipped, limit] = [random.below(sequences.length), 1 + random.below(PAGE)]
    const knownEnd = one(random, sequences) + 1
    const { deliveries } = await state.inboxes.deliver({ ...owned, from: sequences[skipped] ?? 0, limit, knownEnd })
    const wanted = this.#queue.send(skipped + limit).map((message, at) => {
      const sequence = sequences[at] ?? 0
      const dup = message.id !== null
      message.id ??= usualIdOf(sequence)
      return [sequence, message.id, dup, sequence < knownEnd ? '' : message.counter].join(' ')
    })
    const found = (deliveries ?? []).map(({ sequence, messageId, dup, packet }) =>
      [sequence, messageId, dup, Buffer.from(packet ?? []).toString()].join(' '),
    )
    mustBe('what is sent', found, wanted.slice(skipped))
  }

  async #commits(): Promise<void> {
    const { random, state } = this.#deps
    const qos0 = random.below(2) === 0
    const owned = { ...this.#of, version: this.#version, qos0 }
    const { messages } = await state.inboxes.fetch({ ...owned, limit: 100 })
    const count = random.below((messages?.length ?? 0) + 1)
    const last = messages?.[count - 1]
    if (!last) return
    await state.inboxes.commit({ ...owned, upTo: last.sequence ?? 0 })
    this.#queueOf(qos0).removeUpTo(last.brokerCounter ?? 0)
  }

  async #subscribes(): Promise<void> {
    const { random, state } = this.#deps
    const owned = { ...this.#of, version: this.#version }
    const filter = one(random, ['a', 'a/#', '+/b', 'b'])
    const isMore = random.below(2) === 0
    const { stamp } = isMore
      ? await state.inboxes.subscribe({ ...owned, subscriptions: [{ filter, qos: 1 }] })
      : await state.inboxes.unsubscribe({ ...owned, filters: [filter] })
    if (isMore) this.#filters.add(filter)
    else this.#filters.delete(filter)
    mustBe('whether its stamp rises', [(stamp ?? 0) > this.#stamp], [true])
    this.#stamp = stamp ?? 0
  }

  /** Exercises incoming packets. */
  async #receives(): Promise<void> {
    const { random, state } = this.#deps
    const messageId = 1 + random.below(4)
    const owned = { ...this.#of, version: this.#version, messageId }
    if (random.below(2) === 0) {
      const text = String(++this.#count)
      await state.inboxes.putIncoming({ ...owned, packet: Buffer.from(text) })
      this.#incoming.set(messageId, text)
    } else {
      const { result } = await state.inboxes.deleteIncoming(owned)
      mustBe('what becomes of a release', [result], [this.#incoming.delete(messageId) ? INBOX_DONE : ABSENT])
    }
  }

  /** Stores a will, which replaces even a claimed one. Its broker may die, and two others then compete for it. */
  async #leavesWill(): Promise<void> {
    const { random, state } = this.#deps
    const broker = 'first'
    const text = String(++this.#count)
    await state.inboxes.putWill({ ...this.#of, broker, packet: Buffer.from(text) })
    this.#will = { broker, text, claimed: false }
    if (random.below(2) === 0) return
    const claims = await inAnyRanges(
      Promise.all(HEIRS.map((heir) => state.inboxes.takeWill({ ...this.#of, broker, heir }))),
    )
    const results = claims.map(({ result }) => result)
    mustBe('what two heirs get', results.toSorted(), [INBOX_DONE, CONFLICT].sort())
    this.#will = { broker: HEIRS[results.indexOf(INBOX_DONE)] ?? '', text, claimed: true }
  }

  /** Claims or removes the will, on a condition that may not hold. */
  async #takesWill(): Promise<void> {
    const { random, state } = this.#deps
    const will = this.#will
    const broker = one(random, ['', 'first', ...HEIRS])
    const heir = one(random, ['', ...HEIRS])
    const claimedOnly = random.below(2) === 0
    const { result } = await state.inboxes.takeWill({ ...this.#of, broker, heir, claimedOnly })
    if (!will) return mustBe('the result of taking no will', [result], [ABSENT])
    const isTaken = (!broker || broker === will.broker) && (will.claimed || !claimedOnly)
    mustBe('the result of taking a will', [result], [isTaken ? INBOX_DONE : CONFLICT])
    if (isTaken) this.#will = heir ? { ...will, broker: heir, claimed: true } : null
  }

  async #looks(): Promise<void> {
    const { inboxes } = this.#deps.state
    const owned = { ...this.#of, version: this.#version }
    mustBe('the queue', await this.#fetched(false), this.#queue.fetched)
    mustBe('the QoS 0 queue', await this.#fetched(true), this.#qos0.fetched)
    const { subscriptions } = await inboxes.getSession(this.#of)
    mustBe(
      'what it is subscribed to',
      (subscriptions ?? []).map(({ filter }) => filter).sort(),
      [...this.#filters].sort(),
    )
    const { will } = await inboxes.getWill(this.#of)
    mustBe(
      'the will',
      will ? [will.broker, Buffer.from(will.packet ?? []).toString(), will.claimed] : [],
      this.#will ? [this.#will.broker, this.#will.text, this.#will.claimed] : [],
    )
    const [messageId] = this.#incoming.keys()
    if (messageId === undefined) return
    const { packet } = await inboxes.getIncoming({ ...owned, messageId })
    mustBe('a packet on its way in', [Buffer.from(packet ?? []).toString()], [this.#incoming.get(messageId)])
  }

  /** A whole queue, page by page. */
  async #fetched(qos0: boolean): Promise<string[]> {
    const { inboxes } = this.#deps.state
    const found: string[] = []
    for (let after: number | null = null; ;) {
      const { messages } = await inboxes.fetch({ ...this.#of, version: this.#version, qos0, after, limit: PAGE })
      if (!messages?.length) return found
      found.push(
        ...messages.map(({ brokerCounter, messageId, expiresMs }) =>
          describeQueued(brokerCounter, messageId ?? null, Boolean(expiresMs)),
        ),
      )
      after = messages.at(-1)?.sequence ?? null
    }
  }
}
