/**
 * Hands messages to all programs that have joined at this node and listen to their topic (live.proto). Programs join at every
 * node, so nodes have nothing to tell one another. Nothing is kept: what a slow reader leaves lying is bounded, and beyond
 * that its messages are dropped and counted. It is told so once it has taken the others: then it can look elsewhere for what it
 * missed, and what comes later reaches it.
 */
import { AssertionError, KvError, limits, type Log } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { BidiStream, CallContext, ServiceTable } from '@base-kv/rpc'
import { checkFilter, checkTopic, FilterTree, passingTopicLimits, type PathText, pathOf } from '@base-kv/topics'

/** Of one program, where the settings say nothing else. */
export const LIVE_FILTERS_MAX = 100_000
/** An event with more takes no further message: ordinary clients refuse what is over 4 MiB. */
const EVENT_BYTES = 256 * 1024

type Message = v1.LiveMessage.$Properties

export interface LiveHubOptions {
  /** Of one program. */
  readonly filtersMax: number
}

export interface LiveHubDeps {
  readonly log: Log
  /** Where the live nodes are, host:port. */
  nodes(): readonly string[]
}

export class LiveHub {
  readonly #options: LiveHubOptions
  readonly #deps: LiveHubDeps
  /** Those of which a program has joined. */
  readonly #tenants = new Map<string, Tenant>()
  readonly #listeners = new Set<Listener>()
  #nodes = ''
  // For those that have left.
  #droppedBefore = 0

  constructor(options: LiveHubOptions, deps: LiveHubDeps) {
    this.#options = options
    this.#deps = deps
  }

  /** Programs that have joined here. */
  get joined(): number {
    return this.#listeners.size
  }

  /** Messages that slow readers missed. */
  get dropped(): number {
    return [...this.#listeners].reduce((sum, { dropped }) => sum + dropped, this.#droppedBefore)
  }

  get service(): ServiceTable {
    return { bidi: { '/basekv.v1.Live/Join': (call, stream) => this.#join(call, stream) } }
  }

  /** Nodes may have come or gone. */
  nodesChanged(): void {
    const nodes = [...this.#deps.nodes()].sort()
    if (nodes.join() === this.#nodes) return
    this.#nodes = nodes.join()
    for (const listener of this.#listeners) listener.tellNodes(nodes)
  }

  #join(call: CallContext, stream: BidiStream): void {
    const name = call.get('tenant') ?? 'mqtt'
    const tenant = this.#tenants.get(name) ?? { filters: new FilterTree(), programs: new Set() }
    this.#tenants.set(name, tenant)
    const { filters, programs } = tenant
    const listener = new Listener(stream, this.#options.filtersMax, this.#deps.log)
    const tellPrograms = (): void => programs.forEach((one) => one.tellPrograms(programs.size))
    programs.add(listener)
    tellPrograms()
    this.#listeners.add(listener)
    listener.tellNodes([...this.#deps.nodes()].sort())
    const leave = (): void => {
      if (!this.#listeners.delete(listener)) return
      this.#droppedBefore += listener.dropped
      for (const filter of listener.filters) filters.delete(filter, listener)
      programs.delete(listener)
      tellPrograms()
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
        this.#take(v1.LiveRequest.decode(bytes), listener, filters)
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
      for (const one of filters.matching(pathOf(topic))) one.tell(message)
    }
    listener.did()
  }
}

interface Tenant {
  readonly filters: FilterTree<Listener>
  /** That have joined. */
  readonly programs: Set<Listener>
}

const bytesOf = ({ payload, topic }: Message): number => (payload?.length ?? 0) + (topic?.length ?? 0)

/** One program that has joined. */
class Listener {
  readonly filters = new Set<PathText>()
  dropped = 0
  readonly #stream: BidiStream
  readonly #filtersMax: number
  readonly #log: Log
  #messages: Message[] = []
  #nodes: readonly string[] = []
  // 0: it knows how many there are.
  #programs = 0
  #done = 0
  #toldDone = 0
  #isDue = false
  // Sent since the reader had taken everything, and what waits to be sent.
  #unreadBytes = 0
  #isDraining = false
  // Dropped, and not told yet.
  #missed = 0

  constructor(stream: BidiStream, filtersMax: number, log: Log) {
    this.#stream = stream
    this.#filtersMax = filtersMax
    this.#log = log
  }

  tell(message: Message): void {
    if (this.#unreadBytes > limits.unreadBytesMax) {
      if (this.dropped++ === 0) this.#log.warn('dropping messages for a slow subscriber')
      this.#missed++
      return
    }
    this.#unreadBytes += bytesOf(message)
    this.#messages.push(message)
    this.#sendSoon()
  }

  tellNodes(nodes: readonly string[]): void {
    this.#nodes = nodes
    this.#sendSoon()
  }

  tellPrograms(count: number): void {
    this.#programs = count
    this.#sendSoon()
  }

  /** One more of its requests. */
  did(): void {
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
    const [messages, nodes, programs] = [this.#messages, [...this.#nodes], this.#programs]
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
      // Requests count as done once all that they brought has been said.
      if (next === undefined) this.#toldDone = this.#done
      const status = from === 0 ? { nodes, programs, filtersMax: programs > 0 ? this.#filtersMax : 0 } : {}
      const event = { messages: messages.slice(from, at), done: this.#toldDone, ...status }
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
    const event = { missed: this.#missed, done: this.#toldDone }
    this.#missed = 0
    this.#stream.write(v1.LiveEvent.encode(event).finish())
  }
}
