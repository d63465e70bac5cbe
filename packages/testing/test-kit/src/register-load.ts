/**
 * A continuous register workload that records its history for `checkLinearizability`. Each client has one operation in flight,
 * and all share the keys. A key is retired after a few unknown outcomes, because each doubles the checker's states.
 */
import { type Clock, type KvErrorCode, type Random, toKvError } from '@base-kv/base'
import { type RegisterOperation, type RegisterValue, UNKNOWN_MAX } from './linearizability.ts'

/** Failures must be KvErrors, whose `applied` decides how they are recorded. */
export interface RegisterClient {
  put(key: string, value: string): Promise<unknown>
  get(key: string): Promise<Uint8Array | undefined>
  delete(key: string): Promise<unknown>
  compareAndSet(
    key: string,
    change: { readonly expect: string | null; readonly value: string },
  ): Promise<{ readonly succeeded: boolean; readonly current?: Uint8Array }>
}

export interface RegisterLoad {
  /** In order of completion, without those that were certainly not applied. */
  readonly operations: readonly RegisterOperation[]
  /** Certainly not applied. */
  readonly refusedCount: number
  readonly unknownCount: number
  /** The first hundred errors that no fault but disk corruption can excuse, one line each. */
  readonly flaws: readonly string[]
  /** The highest latency. */
  readonly slowestMs: number
  /** Resolves when every client's last operation has finished. */
  stop(): Promise<void>
}

export interface RegisterLoadOptions {
  /** The prefix of client names. Loads that share keys need different ones. */
  readonly name?: string
  /** The first letters of keys. Splits between them divide the load. */
  readonly letters: string
  /** Shorter values are padded to this length. Default: 0. */
  readonly valueBytesMin?: number
  readonly clock: Clock
  readonly random: Random
  /** After each operation of each client. */
  pause(): Promise<void>
  /** Called for each request that ends with an error, including those that the history leaves out. */
  onFailure?(request: Pick<RegisterOperation, 'key' | 'kind' | 'beginMs' | 'endMs'>): void
}

/** The requests are valid, a healthy disk returns correct bytes, and a node that rejects a request knows why. */
const INEXCUSABLE: ReadonlySet<KvErrorCode> = new Set<KvErrorCode>(['BadRequest', 'Corrupt', 'InternalError'])
const ERRORS_MAX = 100

/** @param clients one per worker; a client may appear several times */
export function startRegisterLoad(
  clients: readonly RegisterClient[],
  { name: loadName = '', letters, valueBytesMin = 0, clock, random, pause, onFailure }: RegisterLoadOptions,
): RegisterLoad {
  const operations: RegisterOperation[] = []
  const flaws: string[] = []
  const unknown = new Map<string, number>()
  const generations = new Map<string, number>()
  const count = { refused: 0, unknown: 0, slowestMs: 0 }
  let isRunning = true

  const keyOf = (letter: string): string => `${letter}/${generations.get(letter) ?? 0}`
  const noteUnknown = (letter: string, key: string): void => {
    count.unknown++
    const soFar = (unknown.get(key) ?? 0) + 1
    unknown.set(key, soFar)
    if (soFar === UNKNOWN_MAX) generations.set(letter, (generations.get(letter) ?? 0) + 1)
  }

  const use = async (client: RegisterClient, name: string): Promise<void> => {
    const believed = new Map<string, RegisterValue>()
    for (let sequence = 0; isRunning; sequence++) {
      const letter = letters[random.below(letters.length)] ?? ''
      const key = keyOf(letter)
      const operation = draw(
        random,
        { key, client: name, beginMs: clock.monotonicMs() },
        `${name}.${sequence}`.padEnd(valueBytesMin),
        believed,
      )
      try {
        const done = await execute(client, operation, () => clock.monotonicMs())
        operations.push(done)
        count.slowestMs = Math.max(count.slowestMs, (done.endMs ?? 0) - done.beginMs)
        believed.set(key, valueAfter(done))
      } catch (thrown) {
        const { code, message, applied } = toKvError(thrown)
        onFailure?.({ key, kind: operation.kind, beginMs: operation.beginMs, endMs: clock.monotonicMs() })
        if (INEXCUSABLE.has(code) && flaws.length < ERRORS_MAX) {
          flaws.push(`${name} ${operation.kind} ${JSON.stringify(key)} is answered with ${code}: ${message}`)
        }
        // A read without a response says nothing about the register.
        if (operation.kind !== 'get') {
          if (applied === 'no') count.refused++
          else {
            operations.push(operation)
            noteUnknown(letter, key)
          }
        }
      }
      await pause()
    }
  }
  const all = Promise.all(clients.map((client, at) => use(client, `${loadName}c${at + 1}`)))
  all.catch(() => {})

  return {
    operations,
    flaws,
    get refusedCount() {
      return count.refused
    },
    get unknownCount() {
      return count.unknown
    },
    get slowestMs() {
      return count.slowestMs
    },
    async stop() {
      isRunning = false
      await all
    },
  }
}

type Begun = Pick<RegisterOperation, 'key' | 'client' | 'beginMs'>

/** Draws an operation, in the form recorded if its outcome stays unknown. A read is then not recorded. */
function draw(
  random: Random,
  begun: Begun,
  value: string,
  believed: ReadonlyMap<string, RegisterValue>,
): RegisterOperation {
  const open = { ...begun, endMs: null }
  const share = random.below(100)
  if (share < 45) return { ...begun, kind: 'get', found: null, endMs: 0 }
  if (share < 75) return { ...open, kind: 'put', value }
  if (share < 85) return { ...open, kind: 'delete' }
  return { ...open, kind: 'compareAndSet', expect: believed.get(begun.key) ?? null, value, succeeded: null }
}

/**
 * @returns the operation with its result
 * @throws KvError
 */
async function execute(
  client: RegisterClient,
  operation: RegisterOperation,
  nowMs: () => number,
): Promise<RegisterOperation> {
  const { key } = operation
  switch (operation.kind) {
    case 'get': {
      const found = textOf(await client.get(key))
      return { ...operation, found, endMs: nowMs() }
    }
    case 'put':
      await client.put(key, operation.value)
      return { ...operation, endMs: nowMs() }
    case 'delete':
      await client.delete(key)
      return { ...operation, endMs: nowMs() }
    case 'compareAndSet': {
      const { expect, value } = operation
      const { succeeded, current } = await client.compareAndSet(key, { expect, value })
      const answered = { ...operation, succeeded, endMs: nowMs() }
      return succeeded ? answered : { ...answered, found: textOf(current) }
    }
  }
}

function valueAfter(operation: RegisterOperation): RegisterValue {
  if (operation.kind === 'get') return operation.found
  if (operation.kind === 'delete') return null
  if (operation.kind === 'compareAndSet' && !operation.succeeded) return operation.found ?? null
  return operation.value
}

const textOf = (bytes: Uint8Array | undefined): RegisterValue =>
  bytes === undefined ? null : new TextDecoder().decode(bytes)
