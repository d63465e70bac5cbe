/**
 * Delivers messages to the subscribers that are connected to this node (live.proto). Subscribers connect to every node, so
 * nodes exchange nothing. Nothing is stored. A slow subscriber's backlog is bounded, and further messages are dropped and
 * counted. Once it has drained the backlog, it is sent that count, so that it can recover the messages elsewhere, and delivery
 * resumes.
 */
import { AssertionError, KvError, limits, type Log } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BidiStream, CallContext, ServiceTable } from '@base-kv/rpc'
import { checkFilter, checkTopic, FilterTree, passingTopicLimits, type PathText, pathOf } from '@base-kv/topics'
import { BrokerQuestions } from './broker-questions.ts'

/** Default limit per subscriber. */
export const LIVE_FILTERS_MAX = 100_000
/** No message is added to an event beyond this size, because gRPC clients reject more than 4 MiB by default. */
const EVENT_BYTES = 256 * 1024

type Message = v1.LiveMessage.$Properties
type HeartbeatListener = (tenant: string, heartbeat: v1.BrokerHeartbeat.$Properties) => void

export interface LiveHubOptions {
  /** Per subscriber. */
  readonly filtersMax: number
}

export interface LiveHubDeps {
  readonly log: Log
  /** The addresses (host:port) of the live nodes. */
  nodes(): readonly string[]
}

export class LiveHub {
  readonly #options: LiveHubOptions
  readonly #deps: LiveHubDeps
  /** Tenants with at least one subscriber. */
  readonly #tenants = new Map<string, Tenant>()
  readonly #listeners = new Set<Listener>()
  #nodes = ''
  #onHeartbeat: HeartbeatListener = () => {}
  // Messages dropped for subscribers that have disconnected.
  #droppedBefore = 0

  constructor(options: LiveHubOptions, deps: LiveHubDeps) {
    this.#options = options
    this.#deps = deps
  }

  /** The number of connected subscribers. */
  get joined(): number {
    return this.#listeners.size
  }

  /** Messages dropped for slow subscribers. */
  get dropped(): number {
    return [...this.#listeners].reduce((sum, { dropped }) => sum + dropped, this.#droppedBefore)
  }

  get service(): ServiceTable {
    return { bidi: { '/basekv.v1.Live/Join': (call, stream) => this.#join(call, stream) } }
  }

  /** Sets the function that receives the heartbeats of MQTT brokers. */
  onHeartbeat(listener: HeartbeatListener): void {
    this.#onHeartbeat = listener
  }

  /** The stream of the broker's latest run, if it has joined this node and sent a heartbeat. */
  broker(tenant: string, id: string): BrokerQuestions | undefined {
    const streams = Array.from(this.#tenants.get(tenant)?.programs ?? [], ({ questions }) => questions)
    return streams.findLast(({ heartbeat }) => heartbeat?.id === id)
  }

  /** Call when membership may have changed. */
  nodesChanged(): void {
    const nodes = [...this.#deps.nodes()].sort()
    if (nodes.join() === this.#nodes) return
    this.#nodes = nodes.join()
    for (const listener of this.#listeners) listener.sendNodes(nodes)
  }

  #join(call: CallContext, stream: BidiStream): void {
    const name = call.get('tenant') ?? 'mqtt'
    const tenant = this.#tenants.get(name) ?? { filters: new FilterTree(), programs: new Set() }
    this.#tenants.set(name, tenant)
    const { filters, programs } = tenant
    const listener = new Listener(stream, this.#options.filtersMax, this.#deps.log)
    const sendSubscriberCount = (): void => programs.forEach((one) => one.sendSubscriberCount(programs.size))
    programs.add(listener)
    sendSubscriberCount()
    this.#listeners.add(listener)
    listener.sendNodes([...this.#deps.nodes()].sort())
    const leave = (): void => {
      if (!this.#listeners.delete(listener)) return
      this.#droppedBefore += listener.dropped
      for (const filter of listener.filters) filters.delete(filter, listener)
      programs.delete(listener)
      sendSubscriberCount()
      if (programs.size === 0) this.#tenants.delete(name)
    }
    call.onCancel(leave)
    stream.onEnd = stream.onShutdown = () => {
      leave()
      stream.end()
    }
    stream.onMessage = (bytes) => {
      if (!this.#listeners.has(listener)) return
      try {
        const request = v1.LiveRequest.decode(bytes)
        if (request.heartbeat) this.#onHeartbeat(name, request.heartbeat)
        listener.questions.heartbeat = request.heartbeat ?? listener.questions.heartbeat
        for (const answer of request.answers) listener.questions.receive(answer)
        this.#take(request, listener, filters)
      } catch (thrown) {
        if (thrown instanceof AssertionError) throw thrown
        leave()
        stream.fail(thrown instanceof KvError ? thrown : new KvError('BadRequest', 'cannot decode the request'))
      }
    }
  }

  /** @throws KvError BadRequest */
  #take({ listen, leave, messages }: v1.LiveRequest, listener: Listener, filters: FilterTree<Listener>): void {
    const { filtersMax } = this.#options
    for (const filter of listen) {
      const bad = checkFilter(filter, passingTopicLimits)
      if (bad) throw bad
      if (listener.filters.size >= filtersMax) {
        const hint = 'raise limits.liveFiltersMax'
        throw new KvError('BadRequest', `a subscriber has more than ${filtersMax} filters`, { hint })
      }
      listener.filters.add(pathOf(filter))
      filters.add(pathOf(filter), listener)
    }
    for (const filter of leave) {
      listener.filters.delete(pathOf(filter))
      filters.delete(pathOf(filter), listener)
    }
    for (const message of messages) {
      const topic = message.topic ?? ''
      const bad = checkTopic(topic, passingTopicLimits)
      if (bad) throw bad
      for (const one of filters.matching(pathOf(topic))) one.deliver(message)
    }
    listener.countRequest()
  }
}

interface Tenant {
  readonly filters: FilterTree<Listener>
  /** The tenant's connected subscribers. */
  readonly programs: Set<Listener>
}

const bytesOf = ({ payload, topic }: Message): number => (payload?.length ?? 0) + (topic?.length ?? 0)

/** One connected subscriber. */
class Listener {
  readonly filters = new Set<PathText>()
  readonly questions = new BrokerQuestions((question) => {
    this.#stream.write(v1.LiveEvent.encode({ questions: [question], done: this.#sentDone }).finish())
  })
  dropped = 0
  readonly #stream: BidiStream
  readonly #filtersMax: number
  readonly #log: Log
  #messages: Message[] = []
  #nodes: readonly string[] = []
  // The subscriber count to send next; 0 if it is unchanged.
  #programs = 0
  #done = 0
  #sentDone = 0
  #isDue = false
  // Bytes queued or sent since the stream last drained.
  #unreadBytes = 0
  #isDraining = false
  // Dropped messages that have not been reported yet.
  #missed = 0

  constructor(stream: BidiStream, filtersMax: number, log: Log) {
    this.#stream = stream
    this.#filtersMax = filtersMax
    this.#log = log
  }

  deliver(message: Message): void {
    if (this.#unreadBytes > limits.unreadBytesMax) {
      if (this.dropped++ === 0) this.#log.warn('dropping messages for a slow subscriber')
      this.#missed++
      return
    }
    this.#unreadBytes += bytesOf(message)
    this.#messages.push(message)
    this.#sendSoon()
  }

  sendNodes(nodes: readonly string[]): void {
    this.#nodes = nodes
    this.#sendSoon()
  }

  sendSubscriberCount(count: number): void {
    this.#programs = count
    this.#sendSoon()
  }

  /** Counts one of this subscriber's requests as processed. */
  countRequest(): void {
    this.#done++
    this.#sendSoon()
  }

  #sendSoon(): void {
    if (this.#isDue) return
    this.#isDue = true
    setImmediate(() => this.#send())
  }

  #send(): void {
    this.#isDue = false
    const messages = this.#messages
    const nodes = [...this.#nodes]
    const programs = this.#programs
    this.#messages = []
    this.#nodes = []
    this.#programs = 0
    let hasRoom = true
    for (let from = 0, bytes = 0, at = 0; at <= messages.length; at++) {
      const next = messages[at]
      if (next !== undefined && (at === from || bytes + bytesOf(next) <= EVENT_BYTES)) {
        bytes += bytesOf(next)
        continue
      }
      // Acknowledge requests only with the last event, after all messages that they caused.
      if (next === undefined) this.#sentDone = this.#done
      const status = from === 0 ? { nodes, programs, filtersMax: programs > 0 ? this.#filtersMax : 0 } : {}
      const event = { messages: messages.slice(from, at), done: this.#sentDone, ...status }
      hasRoom = this.#stream.write(v1.LiveEvent.encode(event).finish())
      if (next !== undefined) bytes = bytesOf(next)
      from = at
    }
    if (hasRoom) {
      if (!this.#isDraining) this.#caughtUp()
      return
    }
    if (this.#isDraining) return
    this.#isDraining = true
    void this.#stream.drained().then(() => {
      this.#isDraining = false
      this.#caughtUp()
    })
  }

  #caughtUp(): void {
    this.#unreadBytes = 0
    if (this.#missed === 0) return
    const event = { missed: this.#missed, done: this.#sentDone }
    this.#missed = 0
    this.#stream.write(v1.LiveEvent.encode(event).finish())
  }
}
