/** The writer against a range without idempotency records. Its request table is real, and small so that it is soon full. */
import { expect, test } from '@jest/globals'
import { KEYED_WRITE_SEEN, KvError } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { RpcChannel } from '@base-kv/rpc'
import { RequestTable } from '../../range/src/apply/request-table.ts'
import { clientIdFromHex, type RequestId } from '../../range/src/log/request-id.ts'
import { frozen } from '../../range/src/refusals.ts'
import { IdempotentWriter, realDeps } from '../src/internal.ts'

const CLIENT = 'ab'.repeat(16)

class TestRange {
  readonly #pairs = new Map<string, Uint8Array>()
  readonly table: RequestTable
  value = 0
  attempts = 0
  keepsAnswers = true
  /** Such a leader does not know `KEYED_WRITE_SEEN`. */
  isRelease080 = false
  /** For the next attempts: each may call `apply`, and runs in the same log entry. */
  readonly script: ((apply: () => Uint8Array | KvError, id: RequestId) => Uint8Array | KvError)[] = []

  constructor(requestsMax: number) {
    const data = {
      get: (_: string, key: Buffer) => this.#pairs.get(key.toString('hex')),
      put: (_: string, key: Buffer, value: Uint8Array) => this.#pairs.set(key.toString('hex'), value),
      delete: (_: string, key: Buffer) => this.#pairs.delete(key.toString('hex')),
      putLate: () => {},
    }
    this.table = new RequestTable(data as never, { requestsMax, bytesMax: Infinity })
  }

  writeOthers(count: number): void {
    const client = clientIdFromHex('cd'.repeat(16))!
    for (let n = 0; n < count; n++)
      this.table.record({ client, sequence: this.table.position + 1, seen: 0, isRetry: false }, new Uint8Array())
    this.table.settle()
  }

  apply(id: RequestId): Uint8Array | KvError {
    const known = this.table.judge(id)
    if (known) return known
    const answer = v1.IncrementReply.encode({ value: ++this.value }).finish()
    this.table.record(id, this.keepsAnswers ? answer : null)
    return answer
  }

  increment(sequence = 2 ** 53 - 1): Promise<number> {
    const unary = async (_path: string, frame: Uint8Array) => {
      const op = v1.RawPipelineRequest.decode(frame).ops[0]!
      const seen = op.seen === KEYED_WRITE_SEEN && !this.isRelease080 ? 0 : op.seen!
      const id = { client: clientIdFromHex(CLIENT)!, sequence: op.sequence!, seen, isRetry: op.retry! }
      this.attempts++
      const isOld = this.table.isOld(id.seen)
      const answer = (this.script.shift() ?? ((apply) => apply()))(() => this.apply(id), id)
      this.table.settle()
      const outcome =
        answer instanceof KvError
          ? {
              code: answer.retry ? v1.ReplyCode.TRY_LATER : v1.ReplyCode.OUTCOME_UNKNOWN,
              message: answer.message,
              reason: answer.reason,
            }
          : { reply: answer }
      const results = [{ id: 1, ...outcome, position: isOld ? this.table.position : null }]
      return Buffer.from(v1.PipelineReply.encode({ results }).finish())
    }
    const options = { id: { client: CLIENT, sequence }, timeoutMs: 60_000, valueBytesMax: 1 }
    const channel = () => ({ unary }) as Partial<RpcChannel> as RpcChannel
    return new IdempotentWriter(options, { ...realDeps, channel }).increment('n')
  }
}

function fullRange(requestsMax = 10_000): TestRange {
  const range = new TestRange(requestsMax)
  range.writeOthers(2 * requestsMax)
  return range
}

function lost(apply: () => unknown): never {
  apply()
  throw new KvError('OutcomeUnknown', 'the connection closed')
}

test.each([
  ['with room', () => new TestRange(10_000), 1],
  ['that is full', () => fullRange(), 2],
  ['at a leader of release 0.8.0', () => Object.assign(fullRange(), { isRelease080: true }), 3],
  ['shorter than a log entry', () => fullRange(2_000), 4],
])('a table %s applies a write once', async (_, create, attempts) => {
  const range = create()
  expect([await range.increment(), range.attempts]).toEqual([1, attempts])
  range.writeOthers(1_000)
  expect([await range.increment(7), await range.increment()]).toEqual([2, 1])
})

test('a repeat is recognised throughout the window, and applied again after it', async () => {
  const range = fullRange()
  await range.increment()
  range.writeOthers(9_000)
  expect(await range.increment()).toBe(1)
  range.writeOthers(2_000)
  expect(await range.increment()).toBe(2)
})

test("a repeat that is applied later in the search's own log entry is found", async () => {
  const range = fullRange()
  range.script.push((apply, id) => {
    const answer = apply()
    range.apply({ ...id, seen: range.table.position })
    range.writeOthers(1_000)
    return answer
  })
  expect([await range.increment(), range.value]).toEqual([1, 1])
})

test('neither a frozen range nor a response too large to keep counts as a search without result', async () => {
  const range = fullRange()
  range.keepsAnswers = false
  await range.increment()
  range.writeOthers(6_000)
  range.script.push(() => frozen('r' as never))
  await expect(range.increment()).rejects.toThrow('the write was applied')
  expect(range.value).toBe(1)
})

test('lost responses are retried, but not past the window', async () => {
  const range = fullRange()
  range.script.push(lost, (apply) => apply(), lost)
  expect(await range.increment(1)).toBe(1)
  range.script.push(
    (apply) => apply(),
    (apply) => lost(() => [apply(), range.writeOthers(11_000)]),
  )
  await expect(range.increment(2)).rejects.toMatchObject({ code: 'OutcomeUnknown' })
  expect(range.value).toBe(2)
})
