/**
 * An MQEmitter that reaches the listeners of all processes on a cluster. It listens at every node and sends, in order,
 * through one: its home. Local listeners also get their messages from there. A process that cannot reach the home would
 * miss them, so the emitter moves to a node with more connected processes.
 *
 * When the home fails, unacknowledged messages are resent through another node, and receivers deduplicate them by sender
 * and number. Nothing is stored: a process with a broken or slow connection misses messages, which `onGap` reports.
 */
import { randomBytes } from 'node:crypto'
import { deserialize, serialize } from 'node:v8'
import { KvError, limits } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'
import { openChannel, type ClientTlsOptions } from '@base-kv/rpc'
import { checkFilter, checkTopic, passingTopicLimits } from '@base-kv/topics'
import mqemitter from 'mqemitter'
import { JoinedNode } from './joined-node.ts'

type Message = mqemitter.Message
type Listener = (message: Message, done: () => void) => void

export interface ClusterEmitterOptions {
  /** `host:port` of one or more nodes; the rest are discovered. */
  readonly endpoints: readonly string[]
  readonly tls?: ClientTlsOptions
  /** Bearer token, for a cluster with access control. */
  readonly token?: string
  /** Emitters with the same tenant share messages. Default: "mqtt". */
  readonly tenant?: string
  readonly concurrency?: number
  readonly matchEmptyLevels?: boolean
  readonly separator?: string
  readonly wildcardOne?: string
  readonly wildcardSome?: string
}

interface Sent {
  readonly message: v1.LiveMessage.$Properties
  readonly bytes: number
  readonly done: (error?: Error) => void
}

/** How many of a sender's newest numbers are remembered, and of how many senders. */
const NUMBERS_KEPT = 1_024
const SENDERS_KEPT = 10_000
/** Messages in one frame. */
const FRAME_MESSAGES = 256
const FRAME_BYTES = 1024 * 1024
/** Protobuf's tag and length. */
const FIELD_BYTES = 4
const REJOIN_MS = 500
/** Processes come to all nodes, and leave them, within less. */
const UNEVEN_MS = 2_000
/** What the former home has handed on is there before what the next one does. */
const MOVE_MS = 500
/** Within that nodes find out that a process has lost them, and others leave those nodes. */
const MOVED_MS = 15_000

/** Relays messages between the processes connected to a cluster, at most once and in each sender's order. */
export class ClusterEmitter {
  closed = false
  readonly #options: ClusterEmitterOptions
  readonly #local: mqemitter.MQEmitter
  readonly #sender = randomBytes(16)
  #number = 0
  // By their filter; what the local emitter calls for each.
  readonly #listeners = new Map<string, { readonly listener: Listener; readonly called: Listener }[]>()
  readonly #nodes = new Map<string, JoinedNode>()
  readonly #rejoins = new Map<string, NodeJS.Timeout>()
  #known: readonly string[]
  #home: JoinedNode | null = null
  // How often it has got one.
  #homes = 0
  #isUneven = false
  // Not confirmed by the home, oldest first; those from `#unsentAt` on were not given to it yet.
  #sent: Sent[] = []
  #unsentAt = 0
  #sentBytes = 0
  #isSendDue = false
  readonly #heardNumbers = new Map<string, Set<number>>()
  // Nodes whose first answer is awaited, and who waits until there are none.
  readonly #untried = new Set<string>()
  #whenTried: (() => void)[] = []
  readonly #gapListeners: (() => void)[] = []

  constructor(options: ClusterEmitterOptions) {
    const { endpoints, tls: _tls, token: _token, tenant: _tenant, ...local } = options
    if (endpoints.length === 0)
      throw new KvError('BadConfig', 'no endpoints given', { hint: 'pass at least one node as host:port' })
    this.#options = options
    this.#local = mqemitter(local)
    this.#known = endpoints
    for (const address of endpoints) {
      this.#untried.add(address)
      this.#join(address)
    }
  }

  /** Number of messages that local listeners are processing. */
  get current(): number {
    return this.#local.current
  }

  /**
   * @param done called when all reachable nodes have registered the filter, or with an error if it is refused
   * @throws KvError BadRequest if the filter is invalid or one too many, and `done` is omitted
   */
  on(topic: string, listener: Listener, done?: (error?: Error) => void): this {
    const bad = checkFilter(this.#filterOf(topic), passingTopicLimits) ?? this.#checkRoom(topic)
    if (bad) {
      if (!done) throw bad
      // A broker hands on what its clients ask for.
      setImmediate(done, bad)
      return this
    }
    const called: Listener = (message, next) => listener.call(this, message, next)
    const known = this.#listeners.get(topic) ?? []
    this.#listeners.set(topic, [...known, { listener, called }])
    this.#local.on(topic, called)
    this.#tellAll(known.length === 0 ? { listen: [this.#filterOf(topic)] } : {}, done)
    return this
  }

  removeListener(topic: string, listener: Listener, done?: () => void): this {
    const known = this.#listeners.get(topic) ?? []
    const found = known.find((one) => one.listener === listener)
    if (!found) {
      if (done) setImmediate(done)
      return this
    }
    const left = known.filter((one) => one !== found)
    if (left.length > 0) this.#listeners.set(topic, left)
    else this.#listeners.delete(topic)
    this.#local.removeListener(topic, found.called, () => {
      if (left.length === 0 && !this.#listeners.has(topic)) this.#tellAll({ leave: [this.#filterOf(topic)] }, done)
      else done?.()
    })
    return this
  }

  removeAllListeners(topic: string, done?: () => void): this {
    const known = this.#listeners.get(topic) ?? []
    let left = known.length
    if (left === 0 && done) setImmediate(done)
    const one = (): void => {
      if (--left === 0) done?.()
    }
    for (const { listener } of known) this.removeListener(topic, listener, one)
    return this
  }

  /** @param done called when a node has relayed the message, after local listeners were invoked */
  emit(message: Message, done: (error?: Error) => void = () => {}): this {
    const topic = this.#topicOf(message.topic)
    const payload = this.closed ? new Uint8Array(0) : serialize(message)
    const refusal = this.closed ? new Error('mqemitter is closed') : this.#refuse(topic, payload)
    if (refusal) {
      done(refusal)
      return this
    }
    const wire = { topic, payload, sender: this.#sender, number: ++this.#number }
    this.#sent.push({ message: wire, bytes: payload.length, done })
    this.#sentBytes += payload.length
    this.#sendSoon()
    return this
  }

  /**
   * @param run called whenever this process may have missed messages: a node connected or disconnected, or dropped
   * messages because this process read too slowly. If a node stays unreachable, it is called again after 15 s.
   */
  onGap(run: () => void): this {
    this.#gapListeners.push(run)
    return this
  }

  close(done: () => void = () => {}): this {
    this.closed = true
    for (const timer of this.#rejoins.values()) clearTimeout(timer)
    for (const node of this.#nodes.values()) node.close()
    this.#local.close(done)
    return this
  }

  /** A node would end the stream, and with it all other subscriptions. */
  #checkRoom(topic: string): KvError | null {
    if (this.#listeners.has(topic)) return null
    for (const { filtersMax } of this.#nodes.values()) {
      if (this.#listeners.size < filtersMax) continue
      const hint = 'raise limits.liveFiltersMax on the nodes, or add a broker'
      return new KvError('BadRequest', `this process has ${filtersMax} topic filters, which is the limit`, { hint })
    }
    return null
  }

  #refuse(topic: string, payload: Uint8Array): Error | null {
    if (payload.length > limits.valueBytesCeiling)
      return new Error(`the message has ${payload.length} bytes, the limit is ${limits.valueBytesCeiling}`)
    if (this.#sentBytes > limits.pendingBytesMax)
      return new Error('the send buffer is full: the cluster is unreachable or too slow')
    return checkTopic(topic, passingTopicLimits)
  }

  // ---- nodes -------------------------------------------------------------------------------------------------------------

  #join(address: string): void {
    if (this.closed || this.#nodes.has(address)) return
    const { tls, token, tenant = 'mqtt' } = this.#options
    const node = new JoinedNode(openChannel(address, { ...(tls && { tls }), ...(token && { token }) }), tenant, {
      opened: () => this.#opened(node),
      heard: (messages) => messages.forEach((message) => this.#hear(message)),
      nodes: (addresses) => {
        for (const one of addresses) if (!this.#known.includes(one)) this.#untried.add(one)
        this.#known = [...new Set([...this.#options.endpoints, ...addresses])]
        for (const one of addresses) this.#join(one)
      },
      programs: () => this.#moveIfUneven(),
      missed: () => this.#tellGap(),
      left: () => this.#left(node),
    })
    this.#nodes.set(address, node)
  }

  /** It has answered, or cannot be reached. */
  #tried(address: string): void {
    this.#untried.delete(address)
    if (this.#untried.size > 0) return
    const waiting = this.#whenTried
    this.#whenTried = []
    for (const run of waiting) run()
  }

  #opened(node: JoinedNode): void {
    let [listen, bytes]: [string[], number] = [[], 0]
    for (const topic of this.#listeners.keys()) {
      listen.push(this.#filterOf(topic))
      bytes += Buffer.byteLength(topic) + FIELD_BYTES
      if (bytes < FRAME_BYTES) continue
      node.ask({ listen }, { done: () => {}, lost: () => {} })
      ;[listen, bytes] = [[], 0]
    }
    const tried = (): void => this.#tried(node.address)
    const done = (): void => {
      tried()
      this.#tellGap()
    }
    node.ask({ listen }, { done, lost: tried })
    if (this.#home === null) this.#settle(node)
  }

  #left(node: JoinedNode): void {
    const { address } = node
    this.#nodes.delete(address)
    if (this.#home === node) this.#settle(this.#widest())
    this.#tried(address)
    if (node.hasAnswered) {
      this.#tellGap()
      // What others gave to it since does not come any more.
      const tellAgain = (): void => {
        if (!this.#nodes.get(address)?.isOpen) this.#tellGap()
      }
      setTimeout(tellAgain, MOVED_MS).unref()
    }
    if (this.closed || !this.#known.includes(address)) return
    const timer = setTimeout(() => {
      this.#rejoins.delete(address)
      this.#join(address)
    }, REJOIN_MS)
    timer.unref()
    this.#rejoins.set(address, timer)
  }

  #tellGap(): void {
    if (!this.closed) for (const run of this.#gapListeners) run()
  }

  /** Where most have joined. */
  #widest(): JoinedNode | null {
    const open = [...this.#nodes.values()].filter(({ isOpen }) => isOpen)
    return open.toSorted((one, other) => other.programs - one.programs)[0] ?? null
  }

  #moveIfUneven(): void {
    if (this.#isUneven) return
    this.#isUneven = true
    const look = (): void => {
      this.#isUneven = false
      const here = this.#home?.programs ?? 0
      if (here === 0 || here >= (this.#widest()?.programs ?? 0)) return
      this.#home = null
      setTimeout(() => this.#home ?? this.#settle(this.#widest()), MOVE_MS).unref()
    }
    setTimeout(look, UNEVEN_MS).unref()
  }

  /** What the former home did not confirm goes to this one. */
  #settle(home: JoinedNode | null): void {
    this.#homes++
    this.#home = home
    this.#unsentAt = 0
    this.#sendSoon()
  }

  /** @param done once all nodes that can be reached have done it */
  #tellAll(request: v1.LiveRequest.$Properties, done: () => void = () => {}): void {
    const nodes = [...this.#nodes.values()].filter(({ isOpen }) => isOpen)
    // Those that join just now are told everything when they are there.
    let left = nodes.length + 1
    const one = (): void => {
      if (--left > 0) return
      if (this.#untried.size > 0) this.#whenTried.push(done)
      else done()
    }
    for (const node of nodes) node.ask(request, { done: one, lost: one })
    setImmediate(one)
  }

  // ---- messages ----------------------------------------------------------------------------------------------------------

  #sendSoon(): void {
    if (this.#isSendDue) return
    this.#isSendDue = true
    setImmediate(() => {
      this.#isSendDue = false
      this.#send()
    })
  }

  #send(): void {
    const [home, homes] = [this.#home, this.#homes]
    // What goes to another home again must be known to all who have heard it: no more than they remember is under way.
    const mostSent = Math.min(this.#sent.length, NUMBERS_KEPT - FRAME_MESSAGES + 1)
    while (home?.isOpen && this.#unsentAt < mostSent) {
      const frame: Sent[] = []
      for (let bytes = 0; frame.length < FRAME_MESSAGES && bytes < FRAME_BYTES;) {
        const next = this.#sent[this.#unsentAt]
        if (next === undefined || (bytes > 0 && bytes + next.bytes > FRAME_BYTES)) break
        this.#unsentAt++
        bytes += next.bytes
        frame.push(next)
      }
      const done = (): void => {
        // By a former home: this one was given it too.
        if (homes !== this.#homes) return
        // Confirmed in order: these are the oldest.
        this.#sent.splice(0, frame.length)
        this.#unsentAt -= frame.length
        for (const one of frame) this.#sentBytes -= one.bytes
        for (const one of frame) one.done()
        this.#sendSoon()
      }
      home.ask({ messages: frame.map(({ message }) => message) }, { done, lost: () => {} })
    }
  }

  #hear({ payload, sender, number }: v1.LiveMessage.$Properties): void {
    if (!payload || this.closed) return
    const name = Buffer.from(sender ?? []).toString('latin1')
    const numbers = this.#heardNumbers.get(name) ?? new Set()
    if (numbers.has(number ?? 0)) return
    numbers.add(number ?? 0)
    for (const old of numbers) {
      if (numbers.size <= NUMBERS_KEPT) break
      numbers.delete(old)
    }
    // Whoever sent longest ago goes first.
    this.#heardNumbers.delete(name)
    this.#heardNumbers.set(name, numbers)
    const [oldest] = this.#heardNumbers.keys()
    if (this.#heardNumbers.size > SENDERS_KEPT && oldest !== undefined) this.#heardNumbers.delete(oldest)
    this.#local.emit(deserialize(payload) as Message)
  }

  // ---- topics with other separators and wildcards ------------------------------------------------------------------------

  #topicOf(topic: string): string {
    return topic.replaceAll(this.#options.separator ?? '/', '/')
  }

  #filterOf(filter: string): string {
    const { separator = '/', wildcardOne = '+', wildcardSome = '#' } = this.#options
    const levels = filter.split(separator)
    return levels.map((level) => (level === wildcardOne ? '+' : level === wildcardSome ? '#' : level)).join('/')
  }
}
