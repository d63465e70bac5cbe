/**
 * The deduplication table: the writes that a range has applied, and their responses. A retry gets the first response
 * and is not applied again. The table is replicated state, and is carried by snapshots, splits and merges.
 *
 * A client's requests can arrive in any order, so each is recorded individually. The oldest are evicted, so a write
 * that was never applied must be distinguishable from an evicted one. For that, the range numbers recorded requests
 * with a *position*, and the *horizon* is the position of the last evicted one. A write carries the position that its
 * client had seen before the first attempt (`RequestId.seen`); if it was applied, its own position is greater.
 *
 * - Recorded: return the first response.
 * - horizon <= seen <= position: it was never applied, or it would be recorded. Apply it.
 * - seen < horizon: a retry gets OutcomeUnknown, and a first attempt TryLater with the current position.
 * - seen > position: the position is another range's, such as the other half of a split. TryLater, likewise.
 *
 * For any key, positions only grow, without a clock. Both halves of a split continue from the parent's position. A
 * merge takes the greater position and horizon, and gives the absorbed requests that position. From feature level 5, their
 * pages do not count towards the table's bounds, so each request stays for as many further writes as without the merge.
 *
 * In the `local` key space, `r` holds the head: the counters and the latest requests. Full 4 KiB pages follow under `r`
 * and a big-endian u32, so a whole table is a few hundred pairs.
 *
 * The in-memory index is dropped when the range hibernates. Pages are then read back only as far as a write's `seen`
 * requires. Reading them all blocked a node for half a second when many ranges woke together, which deposed its
 * leaders.
 */
import { assert, KvError, limits } from '@base-kv/base'
import type { LateValue, Pair, RangeData } from '@base-kv/storage'
import { otherFormat } from '../format/unsupported-format.ts'
import { readRequests, RequestPage } from './request-page.ts'
import type { ClientId, RequestId } from '../log/request-id.ts'

export interface RequestTableBounds {
  readonly requestsMax: number
  readonly bytesMax: number
}

const VERSION = 1
/** Replaces `VERSION` in a page that a merge has added without counting it. */
const ABSORBED_PAGE_VERSION = 2
/** version u8, position f64, horizon f64, number of the oldest page u32, of the newest (in the head) u32 */
const HEAD = 1 + 8 + 8 + 4 + 4
/** version u8, position of the newest request f64 */
const PAGE_HEAD = 1 + 8
const HEAD_NAME = 'r'
const HEAD_KEY = Buffer.from(HEAD_NAME)
/** The nominal number of index generations. There can be one or two more during eviction, and one after hibernation. */
const GENERATIONS = 4
/** Minimum number of pages read back at once, since their neighbours are likely to be needed soon. */
const PAGES_AT_ONCE = 16
/** A merge copies a full table in this many steps, each of which takes about a millisecond of CPU time. */
const ABSORB_STEPS = 64

/** A page that is not evicted. The newest is still being filled. */
interface Page {
  readonly number: number
  /** Position of its last request; unused for the newest page. */
  last: number
  count: number
  bytes: number
  /** Whether it is exempt from the table's bounds. */
  isAbsorbed: boolean
}

/**
 * One client's requests in a run of pages. It holds only numbers, because an object per request would dominate garbage
 * collection.
 */
interface ClientRequests {
  /** Requests mostly arrive in order, and a higher sequence number needs no lookup. */
  highest: number
  /** Numbers of pages, by sequence. */
  readonly pages: Map<number, number>
}

/** A part of the index that is dropped as a whole, because deleting requests one by one would double the cost. */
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
  /** Number of leading `pages` that have not been indexed since hibernation. */
  unread: number
  /** The oldest generation, which indexes every page that was read back; null until one is. */
  readBack: Generation | null
  newest: Page
  readonly newestRequests: RequestPage
  /** The head record, which is encoded only when it is read or flushed. */
  readonly head: LateValue & { bytes: number }
  /** Invariant: sums over `pages` and `newest`. */
  count: number
  bytes: number
  /** Invariant: the parts of those sums that are in absorbed pages. */
  readonly absorbed: { count: number; bytes: number }
}

/** The copy of a mergee's table. Until `absorb`, it changes only the index, so flushes and snapshots see nothing of it. */
interface Absorption {
  /** The head record from before the copy. */
  readonly head: Uint8Array
  /** The counters of the merged table. */
  readonly position: number
  readonly horizon: number
  /** Whether its pages are exempt from the table's bounds. */
  readonly keepsAll: boolean
  /**
   * A request that the table has in this page or a later one is not copied. Both ranges may come from one that was split. With
   * `keepsAll`, an earlier copy does not suffice, because this range may be about to evict it.
   */
  readonly firstPage: number
  /** The mergee's pages of requests that remain to be copied, oldest first. */
  readonly remaining: Uint8Array[]
  /** How many requests of the first remaining page are copied. */
  copied: number
  /** The page records that the copy has filled. */
  readonly filled: Pair[]
}

export class RequestTable {
  readonly #data: RangeData
  readonly #bounds: RequestTableBounds
  // Invariant: horizon <= position; neither ever falls.
  #position = 0
  #horizon = 0
  #index: Index | null = null
  /** The page list of the dropped index, or null. */
  #pages: Page[] | null = null
  /** Something was recorded in the entry that is being applied. */
  #changed = false
  #absorption: Absorption | null = null

  /** @throws KvError Corrupt, or BadConfig for a newer format */
  constructor(
    data: RangeData,
    bounds: RequestTableBounds = { requestsMax: limits.requestTableMax, bytesMax: limits.requestTableBytesMax },
  ) {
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

  /**
   * The response to return instead of applying the command. Null: apply it and call `record`.
   * @throws KvError Corrupt
   */
  judge(id: RequestId): Uint8Array | KvError | null {
    const { seen, isRetry } = id
    const first = this.recorded(id)
    if (first) return first
    if (seen >= this.#horizon && seen <= this.#position) return null
    return isRetry && seen < this.#horizon ? forgotten() : seenElsewhere()
  }

  /**
   * The first response, if the request is recorded after its `seen`.
   * @throws KvError Corrupt
   */
  recorded(id: RequestId): Uint8Array | KvError | null {
    const { client, sequence, seen } = id
    const index = this.#ready()
    if (index.unread > 0) this.#readBack(index, seen)
    const page = find(index, client, sequence)
    return page !== undefined && mayBeLater(index, page, seen) ? this.#firstAnswer(index, page, id) : null
  }

  /** The command was applied. `answer` is null when it is too long to be kept. */
  record({ client, sequence }: RequestId, answer: Uint8Array | null): void {
    this.#position++
    this.#add(this.#ready(), client, sequence, answer)
  }

  /** Evicts old pages and stores the head. Call it at the end of each entry, within its apply step. */
  settle(): void {
    assert(this.#absorption === null, 'the merge is the next entry after its preparation')
    if (!this.#changed) return
    this.#changed = false
    const index = this.#ready()
    this.#evict(index)
    index.head.bytes = HEAD + index.newestRequests.length
    this.#data.putLate('local', HEAD_NAME, index.head)
  }

  #head({ newest, newestRequests, pages }: Index): Uint8Array {
    if (this.#absorption) return this.#absorption.head
    const head = Buffer.allocUnsafeSlow(HEAD + newestRequests.length)
    head.writeUInt8(VERSION, 0)
    head.writeDoubleLE(this.#position, 1)
    head.writeDoubleLE(this.#horizon, 9)
    head.writeUInt32LE((pages[0] ?? newest).number, 17)
    head.writeUInt32LE(newest.number, 21)
    head.set(newestRequests.bytes, HEAD)
    return head
  }

  /** Whether to send the client the current position, well before its own falls below the horizon. */
  isOld(seen: number): boolean {
    return seen < (this.#horizon + this.#position) / 2 || seen > this.#position
  }

  /**
   * The stored records. Do not call it while applying an entry.
   * @throws KvError Corrupt
   */
  *records(): Generator<Pair> {
    const head = this.#data.get('local', HEAD_KEY)
    if (!head) return
    yield [HEAD_KEY, head]
    const { first, next } = readHead(head)
    for (let number = first; number < next; number++) yield [pageKey(number), this.#page(number)]
  }

  /**
   * Does one step of the work of `absorb` in advance. All of it at once would block a slow node for longer than an election
   * timeout. The merge must be the next entry.
   * @param keepsAll whether the mergee's requests come in addition to the table's bounds
   * @returns whether no work remains
   * @throws KvError Corrupt
   */
  prepareAbsorb(records: Iterable<Pair>, keepsAll = false): boolean {
    const index = this.#ready()
    const absorption = (this.#absorption ??= this.#beginAbsorption(index, records, keepsAll))
    const { remaining, firstPage } = absorption
    let budget = this.#bounds.requestsMax / ABSORB_STEPS
    while (budget > 0 && index.unread > 0 && firstPage === 0) {
      this.#indexPages(index, index.unread - 1)
      budget -= (index.pages[index.unread] as Page).count
    }
    while (budget > 0 && remaining.length > 0) {
      let count = 0
      readRequests(remaining[0] as Uint8Array, (client, sequence, answer) => {
        if (count++ < absorption.copied || budget-- <= 0) return
        absorption.copied++
        if ((find(index, client, sequence) ?? -1) < firstPage) this.#add(index, client, sequence, answer)
      })
      if (absorption.copied < count) break
      remaining.shift()
      absorption.copied = 0
    }
    return remaining.length === 0
  }

  #beginAbsorption(index: Index, records: Iterable<Pair>, keepsAll: boolean): Absorption {
    const [head, ...pages] = Array.from(records, ([, value]) => value)
    const { position, horizon, requests } = readHead(head)
    const all = pages.map(pageRequests)
    const skipped = keepsAll ? all.splice(0, this.#excessPages([...all, { requests }])) : []
    return {
      head: this.#head(index),
      position: Math.max(this.#position, position),
      horizon: Math.max(this.#horizon, horizon, skipped.at(-1)?.last ?? 0),
      keepsAll,
      firstPage: keepsAll ? index.newest.number : 0,
      remaining: [...all.map((page) => page.requests), requests],
      copied: 0,
      filled: [],
    }
  }

  /** How many of a mergee's oldest pages must go, so that the merged table has room for a full one of this range. */
  #excessPages(pages: readonly { readonly requests: Uint8Array }[]): number {
    const tables = limits.mergedRequestTablesMax - 1
    let [count, bytes] = [0, 0]
    return (
      pages.findLastIndex(({ requests }) => {
        readRequests(requests, () => count++)
        bytes += requests.length
        return count > tables * this.#bounds.requestsMax || bytes > tables * this.#bounds.bytesMax
      }) + 1
    )
  }

  /**
   * Adds the records of a mergee's table, within the merge's apply step.
   * @throws KvError Corrupt
   */
  absorb(records: Iterable<Pair>, keepsAll = false): void {
    while (this.#absorption?.remaining.length !== 0) this.prepareAbsorb(records, keepsAll)
    if (keepsAll && this.#ready().newest.count > 0) this.#close(this.#ready())
    const { position, horizon, filled } = this.#absorption
    this.#absorption = null
    this.#position = position
    this.#horizon = horizon
    for (const [key, value] of filled) this.#data.put('local', key, value)
    this.#changed = true
  }

  /** Drops the index until it is needed again. Do not call it while applying an entry. */
  rest(): void {
    if (this.#absorption) return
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
    newest.last = this.#absorption?.position ?? this.#position
    const value = Buffer.allocUnsafeSlow(PAGE_HEAD + newestRequests.length)
    newest.isAbsorbed = this.#absorption?.keepsAll === true
    countAbsorbed(index, newest, 1)
    value.writeUInt8(newest.isAbsorbed ? ABSORBED_PAGE_VERSION : VERSION, 0)
    value.writeDoubleLE(newest.last, 1)
    value.set(newestRequests.bytes, PAGE_HEAD)
    if (this.#absorption) this.#absorption.filled.push([pageKey(newest.number), value])
    else this.#data.put('local', pageKey(newest.number), value)
    pages.push(newest)
    index.newest = emptyPage(newest.number + 1)
    this.#age(index)
    newestRequests.clear()
  }

  /** Starts a new generation if the current one is full. */
  #age({ generations }: Index): void {
    const [generation] = generations
    if (!generation || generation.count < this.#bounds.requestsMax / GENERATIONS) return
    generations.unshift({ clients: new Map(), count: 0, newest: generation.newest })
  }

  /** Evicts the oldest pages until the table is within its bounds. */
  #evict(index: Index): void {
    while (this.#isOverBounds(index)) {
      const page = index.pages.shift()
      if (!page) return
      if (index.unread > 0) index.unread--
      if (index.generations.at(-1)?.newest === page) index.generations.pop()
      index.count -= page.count
      index.bytes -= page.bytes
      countAbsorbed(index, page, -1)
      this.#horizon = Math.max(this.#horizon, page.last)
      this.#data.delete('local', pageKey(page.number))
    }
  }

  #isOverBounds({ count, bytes, absorbed }: Index): boolean {
    const { requestsMax, bytesMax } = this.#bounds
    const tables = limits.mergedRequestTablesMax
    if (count - absorbed.count > requestsMax || bytes - absorbed.bytes > bytesMax) return true
    return count > tables * requestsMax || bytes > tables * bytesMax
  }

  #firstAnswer(index: Index, page: number, id: RequestId): Uint8Array | KvError {
    const isNewest = page === index.newest.number
    const requests = isNewest ? index.newestRequests.bytes : pageRequests(this.#page(page)).requests
    let found: Uint8Array | null = null
    readRequests(requests, (client, sequence, answer) => {
      if (client === id.client && sequence === id.sequence) found = answer && Uint8Array.from(answer)
    })
    return found ?? notKept()
  }

  // ---- index -----------------------------------------------------------------------------------------------------------

  #ready(): Index {
    return (this.#index ??= this.#readIndex())
  }

  #readIndex(): Index {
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
      head: { bytes: HEAD, encode: () => this.#head(index) },
      count: pages.reduce((sum, { count }) => sum + count, 0),
      bytes: pages.reduce((sum, { bytes }) => sum + bytes, newest.bytes),
      absorbed: { count: 0, bytes: 0 },
    }
    for (const page of pages) countAbsorbed(index, page, 1)
    readRequests(requests, (client, sequence, answer) => {
      index.newestRequests.add(client, sequence, answer)
      remember(index, newest, client, sequence)
    })
    return index
  }

  /** Rebuilds the page list by reading every page, without indexing the requests. */
  #pagesFrom(first: number, next: number): Page[] {
    return Array.from({ length: next - first }, (_, at) => {
      const number = first + at
      const { last, requests, isAbsorbed } = pageRequests(this.#page(number))
      let count = 0
      readRequests(requests, () => count++)
      return { number, last, count, bytes: requests.length, isAbsorbed }
    })
  }

  /** Indexes every page with requests after position `seen`. Positions increase from page to page. */
  #readBack(index: Index, seen: number): void {
    const { pages, unread } = index
    const newest = pages[unread - 1]
    if (newest === undefined || newest.last <= seen) return
    let from = Math.max(0, unread - PAGES_AT_ONCE)
    while (from > 0 && (pages[from - 1] as Page).last > seen) from--
    this.#indexPages(index, from)
  }

  /** Indexes the unread pages from `pages[from]` on, of which there must be one. */
  #indexPages(index: Index, from: number): void {
    const { pages, unread } = index
    const newest = pages[unread - 1] as Page
    if (index.readBack === null) index.generations.push((index.readBack = { clients: new Map(), count: 0, newest }))
    const generation = index.readBack
    for (const { number } of pages.slice(from, unread)) {
      const { requests } = pageRequests(this.#page(number))
      readRequests(requests, (client, sequence) => {
        // A misbehaving client's request may be in two pages. The newer one wins.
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
 * Whether the page may hold requests after position `seen`. Earlier pages are not read back after hibernation, so they
 * must be ignored even if indexed: replicas hibernate at different times and must agree for any `seen` a client sends.
 */
function mayBeLater({ pages, newest }: Index, page: number, seen: number): boolean {
  if (page === newest.number) return true
  const oldest = pages[0] ?? newest
  return (pages[page - oldest.number] as Page).last > seen
}

function countAbsorbed({ absorbed }: Index, page: Page, sign: 1 | -1): void {
  if (!page.isAbsorbed) return
  absorbed.count += sign * page.count
  absorbed.bytes += sign * page.bytes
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

const emptyPage = (number: number): Page => ({ number, last: 0, count: 0, bytes: 0, isAbsorbed: false })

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
  const isAbsorbed = value[0] === ABSORBED_PAGE_VERSION
  const page = checked(value, PAGE_HEAD, isAbsorbed ? ABSORBED_PAGE_VERSION : VERSION)
  return { last: page.readDoubleLE(1), requests: page.subarray(PAGE_HEAD), isAbsorbed }
}

function checked(value: Uint8Array, bytesMin: number, version = VERSION): Buffer {
  const data = Buffer.from(value.buffer, value.byteOffset, value.length)
  if (data.length < bytesMin) throw new KvError('Corrupt', 'a deduplication table record is truncated')
  if (data[0] === version) return data
  throw otherFormat('a request table', data[0] as number, VERSION)
}

const forgotten = () =>
  new KvError('OutcomeUnknown', "the write is older than the range's deduplication window", {
    hint: 'read the key to see whether the write was applied',
    reason: 'belowHorizon',
  })

export const notKept = (): KvError =>
  new KvError('OutcomeUnknown', 'the write was applied, but its response was too large to keep for retries', {
    hint: 'read the key to check its current value',
  })

const seenElsewhere = () =>
  new KvError('TryLater', "the client's deduplication position for this range is stale", {
    hint: 'retry with the position in this response',
  })
