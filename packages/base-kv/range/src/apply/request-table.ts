/**
 * Which writes of which clients a range has applied, and what it answered: a write that comes again gets the first answer
 * and is not applied again. Replicated: every replica makes the same of the same log, and it travels with snapshots, to
 * both halves of a split and into a merge.
 *
 * Requests are remembered one by one: those of one client reach a range in any order, so "all up to 57" says nothing. As
 * memory is bounded, the oldest are forgotten; what must be told apart is a write that was never applied from one that was
 * and is forgotten. Therefore each recorded request has a *position*: the range counts them. The *horizon* is the position
 * of the newest that is forgotten. A write carries the position that its client had seen before it was sent for the first
 * time (`Stamp.seen`), so if it was applied, then at a greater one:
 *
 *   recorded                      the first answer again
 *   horizon <= seen <= position   never applied, else it would be recorded: it is applied now
 *   seen < horizon                nobody knows. A retry is answered *unknown*; a first attempt, certainly not applied yet,
 *                                 TryLater with the position to take instead
 *   seen > position               the client looked at another range, say its other half: TryLater, likewise
 *
 * Along a key's way through splits and merges positions only grow: both halves of a split go on from the parent's, a merge
 * takes the greater of both, gives the requests of the absorbed range that position, and keeps the greater horizon. No
 * clock takes part.
 *
 * In the key space `local`: the head under `r`, new with every entry that recorded something, which holds the counts and
 * the newest requests, and behind `r` and a number (u32 big-endian) one page after the other, closed at 4 KiB. So a
 * whole table is read, copied and sent in some hundred pieces, however the requests came.
 *
 * The index in memory is given up when no write with a stamp has come for a while: of a range at rest only the list of its pages is
 * kept. What these hold is read again as far back as a write needs it, which is not far: it is later than what its client had seen. To read
 * everything at the first write kept a node busy for half a second when many ranges woke together, and its leaders were deposed.
 */
import { KvError, limits } from '@base-kv/base'
import type { Pair, RangeData } from '@base-kv/storage'
import { otherFormat } from '../format/unsupported-format.ts'
import { readRequests, RequestPage } from './request-page.ts'
import type { ClientId, Stamp } from '../log/request-id.ts'

export interface RequestTableBounds {
  readonly requestsMax: number
  readonly bytesMax: number
}

const BOUNDS: RequestTableBounds = { requestsMax: limits.requestTableMax, bytesMax: limits.requestTableBytesMax }

const VERSION = 1
/** version u8, position f64, horizon f64, number of the oldest page u32, of the newest (in the head) u32 */
const HEAD = 1 + 8 + 8 + 4 + 4
/** version u8, position of the newest request f64 */
const PAGE_HEAD = 1 + 8
const HEAD_KEY = Buffer.from('r')
/** Of the index; one or two more are there while the oldest is being forgotten, and one behind a rest. */
const GENERATIONS = 4
/** That are read at least when older ones are needed: whoever needs one will soon need its neighbours. */
const PAGES_AT_ONCE = 16

/** A page that is not forgotten yet; the newest one is still written to. */
interface Page {
  readonly number: number
  /** Position of its newest request; of the newest page not used. */
  last: number
  count: number
  bytes: number
}

/**
 * What some pages in a row have of a client. Numbers alone: a client's requests are spread over many ranges, and an object
 * for each would be most of what the garbage collector has to carry about.
 */
interface ClientRequests {
  /** Requests mostly come in order: what is above need not be looked for. */
  highest: number
  /** Numbers of pages, by sequence. */
  readonly pages: Map<number, number>
}

/** Requests are found by maps that are dropped as a whole: to take each out again would cost as much as all the rest. */
interface Generation {
  readonly clients: Map<ClientId, ClientRequests>
  count: number
  newest: Page
}

interface Index {
  /**
   * The newest first. Invariant: together they have all requests in `newest` and in `pages` from `unread` on, and those of some
   * pages that are forgotten.
   */
  readonly generations: Generation[]
  /** Oldest first, without the newest. */
  readonly pages: Page[]
  /** So many of `pages` were not looked into since the last rest. */
  unread: number
  /** The oldest of `generations`, with all pages that were; null before the first one. However many times there were some. */
  readBack: Generation | null
  newest: Page
  readonly newestRequests: RequestPage
  /** Invariant: sums over `pages` and `newest`. */
  count: number
  bytes: number
}

export class RequestTable {
  readonly #data: RangeData
  readonly #bounds: RequestTableBounds
  // Invariant: horizon <= position; neither ever falls.
  #position = 0
  #horizon = 0
  #index: Index | null = null
  /** Of the index that was given up; null before the first one. */
  #pages: Page[] | null = null
  /** Something was recorded in the entry that is being applied. */
  #changed = false

  /** @throws KvError Corrupt, or BadConfig for a newer format */
  constructor(data: RangeData, bounds: RequestTableBounds = BOUNDS) {
    this.#data = data
    this.#bounds = bounds
    const head = readHead(data.get('local', HEAD_KEY))
    this.#position = head.position
    this.#horizon = head.horizon
  }

  /** Requests recorded so far in the range and those that it came from. */
  get position(): number {
    return this.#position
  }

  get horizon(): number {
    return this.#horizon
  }

  /** What to answer instead of applying the command; null: apply it, and `record` it. @throws KvError Corrupt */
  judge(stamp: Stamp): Uint8Array | KvError | null {
    const { client, sequence, seen, isRetry } = stamp
    const index = this.#ready()
    this.#readBack(index, seen)
    const page = find(index, client, sequence)
    if (page !== undefined && mayBeLater(index, page, seen)) return this.#firstAnswer(index, page, stamp)
    if (seen >= this.#horizon && seen <= this.#position) return null
    return isRetry && seen < this.#horizon ? forgotten() : seenElsewhere()
  }

  /** The command was applied. `answer` is null when it is too long to be kept. */
  record({ client, sequence }: Stamp, answer: Uint8Array | null): void {
    this.#position++
    this.#add(this.#ready(), client, sequence, answer)
  }

  /** Ends an entry, within its step of apply. */
  settle(): void {
    if (!this.#changed) return
    this.#changed = false
    const index = this.#ready()
    this.#forget(index)
    const bytes = HEAD + index.newestRequests.length
    this.#data.putLate('local', HEAD_KEY, { bytes, encode: () => this.#head(index) })
  }

  #head({ newest, newestRequests, pages }: Index): Uint8Array {
    const head = Buffer.allocUnsafeSlow(HEAD + newestRequests.length)
    head.writeUInt8(VERSION, 0)
    head.writeDoubleLE(this.#position, 1)
    head.writeDoubleLE(this.#horizon, 9)
    head.writeUInt32LE((pages[0] ?? newest).number, 17)
    head.writeUInt32LE(newest.number, 21)
    head.set(newestRequests.bytes, HEAD)
    return head
  }

  /** Whether a client that has seen no more should be told the position: some time before it is too old. */
  isOld(seen: number): boolean {
    return seen < (this.#horizon + this.#position) / 2 || seen > this.#position
  }

  /** All of it, as it stands in the key space `local`. Not within an entry. @throws KvError Corrupt */
  *records(): Generator<Pair> {
    const head = this.#data.get('local', HEAD_KEY)
    if (!head) return
    yield [HEAD_KEY, head]
    const { first, next } = readHead(head)
    for (let number = first; number < next; number++) yield [pageKey(number), this.#page(number)]
  }

  /** Takes over what another range remembers, which is merged into this one; within the marker's step. @throws KvError Corrupt */
  absorb(records: Iterable<Pair>): void {
    const index = this.#ready()
    this.#readBack(index, 0)
    const add = (client: ClientId, sequence: number, answer: Uint8Array | null) => {
      // Both may come from one range that was split.
      if (find(index, client, sequence) === undefined) this.#add(index, client, sequence, answer)
    }
    let newest: Uint8Array = new Uint8Array(0)
    for (const [key, value] of records) {
      if (key.length === HEAD_KEY.length) {
        const { position, horizon, requests } = readHead(value)
        this.#position = Math.max(this.#position, position)
        this.#horizon = Math.max(this.#horizon, horizon)
        newest = requests
      } else {
        readRequests(pageRequests(value).requests, add)
      }
    }
    readRequests(newest, add)
    this.#changed = true
  }

  /** Gives the index up until it is needed again. Not within an entry. */
  rest(): void {
    this.#pages = this.#index?.pages ?? this.#pages
    this.#index = null
  }

  // ---- pages -----------------------------------------------------------------------------------------------------------

  #add(index: Index, client: ClientId, sequence: number, answer: Uint8Array | null): void {
    this.#changed = true
    const { newest, newestRequests } = index
    const before = newestRequests.length
    newestRequests.add(client, sequence, answer)
    remember(index, newest, client, sequence)
    newest.bytes += newestRequests.length - before
    index.bytes += newestRequests.length - before
    if (newestRequests.isFull) this.#close(index)
  }

  #close(index: Index): void {
    const { newest, newestRequests, pages } = index
    newest.last = this.#position
    const value = Buffer.allocUnsafeSlow(PAGE_HEAD + newestRequests.length)
    value.writeUInt8(VERSION, 0)
    value.writeDoubleLE(newest.last, 1)
    value.set(newestRequests.bytes, PAGE_HEAD)
    this.#data.put('local', pageKey(newest.number), value)
    pages.push(newest)
    index.newest = emptyPage(newest.number + 1)
    this.#age(index)
    newestRequests.clear()
  }

  /** A page ends: perhaps a generation too. */
  #age({ generations }: Index): void {
    const [generation] = generations
    if (!generation || generation.count < this.#bounds.requestsMax / GENERATIONS) return
    generations.unshift({ clients: new Map(), count: 0, newest: generation.newest })
  }

  /** The oldest pages, as long as there is too much. */
  #forget(index: Index): void {
    const { requestsMax, bytesMax } = this.#bounds
    while (index.count > requestsMax || index.bytes > bytesMax) {
      const page = index.pages.shift()
      if (!page) return
      if (index.unread > 0) index.unread--
      if (index.generations.at(-1)?.newest === page) index.generations.pop()
      index.count -= page.count
      index.bytes -= page.bytes
      this.#horizon = Math.max(this.#horizon, page.last)
      this.#data.delete('local', pageKey(page.number))
    }
  }

  #firstAnswer(index: Index, page: number, stamp: Stamp): Uint8Array | KvError {
    const isNewest = page === index.newest.number
    const requests = isNewest ? index.newestRequests.bytes : pageRequests(this.#page(page)).requests
    let found: Uint8Array | null = null
    readRequests(requests, (client, sequence, answer) => {
      if (client === stamp.client && sequence === stamp.sequence) found = answer && Uint8Array.from(answer)
    })
    return found ?? notKept()
  }

  // ---- index -----------------------------------------------------------------------------------------------------------

  #ready(): Index {
    if (this.#index) return this.#index
    const { first, next, requests } = readHead(this.#data.get('local', HEAD_KEY))
    const pages = this.#pages ?? this.#pagesFrom(first, next)
    const newest = emptyPage(next)
    newest.bytes = requests.length
    const index: Index = {
      generations: [],
      pages,
      unread: pages.length,
      readBack: null,
      newest,
      newestRequests: new RequestPage(),
      count: pages.reduce((sum, { count }) => sum + count, 0),
      bytes: pages.reduce((sum, { bytes }) => sum + bytes, newest.bytes),
    }
    readRequests(requests, (client, sequence, answer) => {
      index.newestRequests.add(client, sequence, answer)
      remember(index, newest, client, sequence)
    })
    this.#index = index
    return index
  }

  /** What there is in the key space: all of it has to be looked at, but nothing is kept. */
  #pagesFrom(first: number, next: number): Page[] {
    return Array.from({ length: next - first }, (_, at) => {
      const number = first + at
      const { last, requests } = pageRequests(this.#page(number))
      let count = 0
      readRequests(requests, () => count++)
      return { number, last, count, bytes: requests.length }
    })
  }

  /** Has the index tell of all requests that came behind position `seen`. Positions rise from page to page. */
  #readBack(index: Index, seen: number): void {
    const { pages, unread } = index
    const newest = pages[unread - 1]
    if (newest === undefined || newest.last <= seen) return
    let from = Math.max(0, unread - PAGES_AT_ONCE)
    while (from > 0 && (pages[from - 1] as Page).last > seen) from--
    if (index.readBack === null) index.generations.push((index.readBack = { clients: new Map(), count: 0, newest }))
    const generation = index.readBack
    for (const { number } of pages.slice(from, unread)) {
      const { requests } = pageRequests(this.#page(number))
      readRequests(requests, (client, sequence) => {
        // A client that does not keep to the rules may have a request in two pages: the newer one counts.
        const known = generation.clients.get(client)?.pages.get(sequence)
        if (known === undefined || known < number) note(generation, number, client, sequence)
      })
    }
    index.unread = from
  }

  #page(number: number): Uint8Array {
    const value = this.#data.get('local', pageKey(number))
    if (!value) throw new KvError('Corrupt', `deduplication table page ${number} is missing`)
    return value
  }
}

/** The number of the page that has it. */
function find({ generations, pages, newest }: Index, client: ClientId, sequence: number): number | undefined {
  for (const { clients } of generations) {
    const requests = clients.get(client)
    if (requests === undefined || sequence > requests.highest) continue
    const page = requests.pages.get(sequence)
    if (page !== undefined) return page < (pages[0] ?? newest).number ? undefined : page
  }
  return undefined
}

/**
 * Whether that page may have requests from behind position `seen`. Others are not even read behind a rest, and so must count for
 * nothing where they have been: replicas rest at different times, and a client may say what it likes.
 */
function mayBeLater({ pages, newest }: Index, page: number, seen: number): boolean {
  if (page === newest.number) return true
  const oldest = pages[0] ?? newest
  return (pages[page - oldest.number] as Page).last > seen
}

function remember(index: Index, page: Page, client: ClientId, sequence: number): void {
  let [generation] = index.generations
  if (generation === undefined) {
    generation = { clients: new Map(), count: 0, newest: page }
    index.generations.push(generation)
  }
  note(generation, page.number, client, sequence)
  generation.newest = page
  page.count++
  index.count++
}

function note(generation: Generation, page: number, client: ClientId, sequence: number): void {
  let requests = generation.clients.get(client)
  if (!requests) generation.clients.set(client, (requests = { highest: 0, pages: new Map() }))
  requests.pages.set(sequence, page)
  if (sequence > requests.highest) requests.highest = sequence
  generation.count++
}

/** The record of a table that has forgotten every request up to `position`. Retries of those get OutcomeUnknown. */
export function emptyRequestTable(position: number): Pair {
  const head = Buffer.alloc(HEAD)
  head.writeUInt8(VERSION, 0)
  head.writeDoubleLE(position, 1)
  head.writeDoubleLE(position, 9)
  return [HEAD_KEY, head]
}

const emptyPage = (number: number): Page => ({ number, last: 0, count: 0, bytes: 0 })

function pageKey(number: number): Uint8Array {
  const key = Buffer.allocUnsafe(HEAD_KEY.length + 4)
  key.set(HEAD_KEY)
  key.writeUInt32BE(number, HEAD_KEY.length)
  return key
}

function readHead(value: Uint8Array | undefined) {
  if (!value) return { position: 0, horizon: 0, first: 0, next: 0, requests: new Uint8Array(0) }
  const head = checked(value, HEAD)
  return {
    position: head.readDoubleLE(1),
    horizon: head.readDoubleLE(9),
    first: head.readUInt32LE(17),
    next: head.readUInt32LE(21),
    requests: head.subarray(HEAD),
  }
}

function pageRequests(value: Uint8Array) {
  const page = checked(value, PAGE_HEAD)
  return { last: page.readDoubleLE(1), requests: page.subarray(PAGE_HEAD) }
}

function checked(value: Uint8Array, bytesMin: number): Buffer {
  const data = Buffer.from(value.buffer, value.byteOffset, value.length)
  if (data.length < bytesMin) throw new KvError('Corrupt', 'a deduplication table record is truncated')
  if (data[0] === VERSION) return data
  throw otherFormat('a request table', data[0] as number, VERSION)
}

const forgotten = () =>
  new KvError('OutcomeUnknown', "the write is older than the range's deduplication window", {
    hint: 'read the key to see whether the write was applied',
  })

const notKept = () =>
  new KvError('OutcomeUnknown', 'the write was applied, but its response was too large to keep for retries', {
    hint: 'read the key to check its current value',
  })

const seenElsewhere = () =>
  new KvError('TryLater', "the client's deduplication position for this range is stale", {
    hint: 'retry with the position in this response',
  })
