/**
 * An MQEmitter that reaches the listeners of all processes on a cluster. It listens at every node and sends, in order,
 * through one, the relay. Local listeners also get its messages from there. A process that cannot reach the relay would
 * miss them, so the emitter switches to a node with more connected processes.
 *
 * When the relay fails, unacknowledged messages are resent through another node, and receivers deduplicate them by
 * sender and number. Nothing is stored: a process with a broken or slow connection misses messages, which `onGap`
 * reports.
 */
import { randomBytes } from 'node:crypto'
import { deserialize, serialize } from 'node:v8'
import { KvError, limits } from '@base-kv/base'
import { capabilities, type v1 } from '@base-kv/protocol'
import { type ClientTlsOptions, openChannel, type TokenFunction, tokenOptions } from '@base-kv/rpc'
import { checkFilter, checkTopic, passingTopicLimits } from '@base-kv/topics'
import mqemitter from 'mqemitter'
import { JoinedNode, type JoinedNodeEvents } from './joined-node.ts'
import { withOwnBuffers } from './own-buffers.ts'

type Message = mqemitter.Message
type Listener = (message: Message, done: () => void) => void

export interface ClusterEmitterOptions {
  /** `host:port` of one or more nodes; the rest are discovered. */
  readonly endpoints: readonly string[]
  readonly tls?: ClientTlsOptions
  /** Bearer token, for a cluster with access control, or a function that returns the current one. */
  readonly token?: string | TokenFunction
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

/** The deduplication window: message numbers per sender, and senders. */
const DEDUP_NUMBERS = 1_024
const DEDUP_SENDERS = 10_000
/** Limits of one frame. */
const FRAME_MESSAGES = 256
const FRAME_BYTES = 1024 * 1024
/** Protobuf's tag and length. */
const FIELD_BYTES = 4
const REJOIN_MS = 500
/** Longer than a process takes to join or leave all nodes, during which their process counts differ. */
const RELAY_CHECK_MS = 2_000
/** Pause between two relays, so that the messages of the old one arrive first. */
const SWITCH_PAUSE_MS = 500
/** Time for a node to notice that a process has lost it, and for senders to switch to another relay. */
const FAILOVER_MS = 15_000

/** Relays messages between the processes connected to a cluster, at most once and in each sender's order. */
export class ClusterEmitter {
  closed = false
  readonly #options: ClusterEmitterOptions
  readonly #local: mqemitter.MQEmitter
  readonly #sender = randomBytes(16)
  #number = 0
  // By filter. `wrapper` is registered with the local emitter.
  readonly #listeners = new Map<string, { readonly listener: Listener; readonly wrapper: Listener }[]>()
  readonly #nodes = new Map<string, JoinedNode>()
  readonly #rejoins = new Map<string, NodeJS.Timeout>()
  #known: readonly string[]
  #relay: JoinedNode | null = null
  // Incremented whenever a relay is chosen.
  #relayEpoch = 0
  #isRelayCheckDue = false
  // Unacknowledged messages, oldest first. Those from `#unsentAt` on have not been sent to the current relay.
  #sent: Sent[] = []
  #unsentAt = 0
  #sentBytes = 0
  #isSendDue = false
  readonly #seenNumbers = new Map<string, Set<number>>()
  // Nodes whose first attempt to join is pending, and the callbacks that wait for all of them.
  readonly #untried = new Set<string>()
  #whenTried: (() => void)[] = []
  readonly #gapListeners: (() => void)[] = []
  // Nodes that have not acknowledged the last heartbeat.
  readonly #heartbeatPending = new WeakSet<JoinedNode>()
  #answer: JoinedNodeEvents['asked'] = () => null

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
      // The error goes to the callback instead of being thrown, because a broker forwards client filters unchecked.
      setImmediate(done, bad)
      return this
    }
    const wrapper: Listener = (message, next) => listener.call(this, message, next)
    const known = this.#listeners.get(topic) ?? []
    this.#listeners.set(topic, [...known, { listener, wrapper }])
    this.#local.on(topic, wrapper)
    this.#broadcast(known.length === 0 ? { listen: [this.#filterOf(topic)] } : {}, done)
    return this
  }

  removeListener(topic: string, listener: Listener, done?: () => void): this {
    const known = this.#listeners.get(topic) ?? []
    const found = known.find((one) => one.listener === listener)
    if (!found) {
      if (done) setImmediate(done)
      return this
    }
    const remaining = known.filter((one) => one !== found)
    if (remaining.length > 0) this.#listeners.set(topic, remaining)
    else this.#listeners.delete(topic)
    this.#local.removeListener(topic, found.wrapper, () => {
      if (remaining.length === 0 && !this.#listeners.has(topic))
        this.#broadcast({ leave: [this.#filterOf(topic)] }, done)
      else done?.()
    })
    return this
  }

  removeAllListeners(topic: string, done?: () => void): this {
    const known = this.#listeners.get(topic) ?? []
    let remaining = known.length
    if (remaining === 0 && done) setImmediate(done)
    const one = (): void => {
      if (--remaining === 0) done?.()
    }
    for (const { listener } of known) this.removeListener(topic, listener, one)
    return this
  }

  /** @param done called when a node has relayed the message, after local listeners were invoked */
  emit(message: Message, done: (error?: Error) => void = () => {}): this {
    const topic = this.#topicOf(message.topic)
    const payload = this.closed ? new Uint8Array(0) : serialize(message)
    const refusal = this.closed ? new Error('mqemitter is closed') : this.#checkMessage(topic, payload)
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

  /**
   * Tells every connected node that an MQTT broker runs in this process. A node that has not acknowledged the previous
   * heartbeat is skipped, unless this is the last one.
   * @returns resolves when each of those nodes has acknowledged it or disconnected
   */
  async sendHeartbeat(status: v1.BrokerHeartbeat.$Properties): Promise<void> {
    const heartbeat = { ...status, ...capabilities.brokerStatus }
    const send = async (node: JoinedNode): Promise<void> => {
      this.#heartbeatPending.add(node)
      await new Promise<void>((done) => node.send({ heartbeat }, { done, lost: done }))
      this.#heartbeatPending.delete(node)
    }
    const open = [...this.#nodes.values()].filter(({ isOpen }) => isOpen && !this.closed)
    await Promise.all(open.filter((node) => heartbeat.stopped || !this.#heartbeatPending.has(node)).map(send))
  }

  /** Sets the function that answers the nodes' questions about the clients of the MQTT broker in this process. */
  answerQuestions(answer: JoinedNodeEvents['asked']): void {
    this.#answer = answer
  }

  close(done: () => void = () => {}): this {
    this.closed = true
    for (const timer of this.#rejoins.values()) clearTimeout(timer)
    for (const node of this.#nodes.values()) node.close()
    this.#local.close(done)
    return this
  }

  /** Checked here, because a node would end the stream and with it all other subscriptions. */
  #checkRoom(topic: string): KvError | null {
    if (this.#listeners.has(topic)) return null
    for (const { filtersMax } of this.#nodes.values()) {
      if (this.#listeners.size < filtersMax) continue
      const hint = 'raise limits.liveFiltersMax on the nodes, or add a broker'
      return new KvError('BadRequest', `this process has ${filtersMax} topic filters, which is the limit`, { hint })
    }
    return null
  }

  #checkMessage(topic: string, payload: Uint8Array): Error | null {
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
    const node = new JoinedNode(openChannel(address, { ...(tls && { tls }), ...tokenOptions(token) }), tenant, {
      opened: () => this.#onOpened(node),
      received: (messages) => messages.forEach((message) => this.#receive(message)),
      nodes: (addresses) => {
        // A node that has just started lists only some others, so a joined node can be missing from `#known`.
        for (const one of addresses) if (!this.#known.includes(one) && !this.#nodes.has(one)) this.#untried.add(one)
        this.#known = [...new Set([...this.#options.endpoints, ...addresses])]
        for (const one of addresses) this.#join(one)
      },
      processesChanged: () => this.#scheduleRelayCheck(),
      asked: (question) => this.#answer(question),
      missed: () => this.#reportGap(),
      closed: () => this.#onClosed(node),
    })
    this.#nodes.set(address, node)
  }

  /** Records that the node has answered or is unreachable. */
  #tried(address: string): void {
    this.#untried.delete(address)
    if (this.#untried.size > 0) return
    const waiting = this.#whenTried
    this.#whenTried = []
    for (const run of waiting) run()
  }

  #onOpened(node: JoinedNode): void {
    let [listen, bytes]: [string[], number] = [[], 0]
    for (const topic of this.#listeners.keys()) {
      listen.push(this.#filterOf(topic))
      bytes += Buffer.byteLength(topic) + FIELD_BYTES
      if (bytes < FRAME_BYTES) continue
      node.send({ listen }, { done: () => {}, lost: () => {} })
      ;[listen, bytes] = [[], 0]
    }
    const tried = (): void => this.#tried(node.address)
    const done = (): void => {
      tried()
      this.#reportGap()
    }
    node.send({ listen }, { done, lost: tried })
    if (this.#relay === null) this.#useRelay(node)
  }

  #onClosed(node: JoinedNode): void {
    const { address } = node
    this.#nodes.delete(address)
    if (this.#relay === node) this.#useRelay(this.#bestRelay())
    this.#tried(address)
    if (node.hasAnswered) {
      this.#reportGap()
      // Messages that other senders relay through that node are missed until they switch.
      const reportAgain = (): void => {
        if (!this.#nodes.get(address)?.isOpen) this.#reportGap()
      }
      setTimeout(reportAgain, FAILOVER_MS).unref()
    }
    if (this.closed || !this.#known.includes(address)) return
    const timer = setTimeout(() => {
      this.#rejoins.delete(address)
      this.#join(address)
    }, REJOIN_MS)
    timer.unref()
    this.#rejoins.set(address, timer)
  }

  #reportGap(): void {
    if (!this.closed) for (const run of this.#gapListeners) run()
  }

  /** The open node with the most connected processes. */
  #bestRelay(): JoinedNode | null {
    const open = [...this.#nodes.values()].filter(({ isOpen }) => isOpen)
    return open.toSorted((one, other) => other.processes - one.processes)[0] ?? null
  }

  #scheduleRelayCheck(): void {
    if (this.#isRelayCheckDue) return
    this.#isRelayCheckDue = true
    const check = (): void => {
      this.#isRelayCheckDue = false
      const current = this.#relay?.processes ?? 0
      if (current === 0 || current >= (this.#bestRelay()?.processes ?? 0)) return
      this.#relay = null
      setTimeout(() => this.#relay ?? this.#useRelay(this.#bestRelay()), SWITCH_PAUSE_MS).unref()
    }
    setTimeout(check, RELAY_CHECK_MS).unref()
  }

  /** Resends all unacknowledged messages through the new relay. */
  #useRelay(relay: JoinedNode | null): void {
    this.#relayEpoch++
    this.#relay = relay
    this.#unsentAt = 0
    this.#sendSoon()
  }

  /** @param done called when all reachable nodes have processed the request */
  #broadcast(request: v1.LiveRequest.$Properties, done: () => void = () => {}): void {
    const nodes = [...this.#nodes.values()].filter(({ isOpen }) => isOpen)
    // Nodes that are still connecting get all filters when they open.
    let remaining = nodes.length + 1
    const one = (): void => {
      if (--remaining > 0) return
      if (this.#untried.size > 0) this.#whenTried.push(done)
      else done()
    }
    for (const node of nodes) node.send(request, { done: one, lost: one })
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
    const relay = this.#relay
    const epoch = this.#relayEpoch
    // Messages in flight must fit the deduplication window, because a new relay would get them all again.
    const sendLimit = Math.min(this.#sent.length, DEDUP_NUMBERS - FRAME_MESSAGES + 1)
    while (relay?.isOpen && this.#unsentAt < sendLimit) {
      const frame: Sent[] = []
      for (let bytes = 0; frame.length < FRAME_MESSAGES && bytes < FRAME_BYTES;) {
        const next = this.#sent[this.#unsentAt]
        if (next === undefined || (bytes > 0 && bytes + next.bytes > FRAME_BYTES)) break
        this.#unsentAt++
        bytes += next.bytes
        frame.push(next)
      }
      const done = (): void => {
        // An acknowledgement from an earlier relay. The frame is resent through the current one.
        if (epoch !== this.#relayEpoch) return
        // Frames are acknowledged in order, so these are the oldest messages.
        this.#sent.splice(0, frame.length)
        this.#unsentAt -= frame.length
        for (const one of frame) this.#sentBytes -= one.bytes
        for (const one of frame) one.done()
        this.#sendSoon()
      }
      relay.send({ messages: frame.map(({ message }) => message) }, { done, lost: () => {} })
    }
  }

  #receive({ payload, sender, number }: v1.LiveMessage.$Properties): void {
    if (!payload || this.closed) return
    const name = Buffer.from(sender ?? []).toString('latin1')
    const numbers = this.#seenNumbers.get(name) ?? new Set()
    if (numbers.has(number ?? 0)) return
    numbers.add(number ?? 0)
    for (const old of numbers) {
      if (numbers.size <= DEDUP_NUMBERS) break
      numbers.delete(old)
    }
    // Evicts the least recently active sender.
    this.#seenNumbers.delete(name)
    this.#seenNumbers.set(name, numbers)
    const [oldest] = this.#seenNumbers.keys()
    if (this.#seenNumbers.size > DEDUP_SENDERS && oldest !== undefined) this.#seenNumbers.delete(oldest)
    this.#local.emit(withOwnBuffers(deserialize(payload) as Message))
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
