/** Transfers between accounts in different ranges. An absent account has balance 0, so the balances always sum to 0. */
import { KvError } from '@base-kv/base'
import { text, type Workload } from './workload.ts'

export const ACCOUNT = 'account'

/** `updates` counts the account's writes, so that a watcher can detect a missing or repeated event. */
export function parseAccount(value: Uint8Array | undefined): { balance: number; updates: number } {
  const [balance = 0, updates = 0] = text(value).split(':').map(Number)
  return { balance, updates }
}

export async function transfer({ client, random, key, check }: Workload, worker: number): Promise<void> {
  const keys = [key(ACCOUNT), key(ACCOUNT)]
  if (keys[0] === keys[1]) return
  const amount = 1 + random.below(100)
  const before = await Promise.all(keys.map((account) => client.getEntry(account)))
  const receipt = { key: key(`receipt-${worker}`), value: `${random.below(2 ** 32)}-${random.below(2 ** 32)}` }
  const puts = keys.map((account, index) => {
    const { balance, updates } = parseAccount(before[index]?.value)
    return { key: account, value: `${balance + (index === 0 ? -amount : amount)}:${updates + 1}` }
  })
  const result = await client
    .txn({
      checks: keys.map((account, index) => ({ key: account, revision: before[index]?.revision ?? 0 })),
      writes: [...puts, receipt].map((put) => ({ put })),
    })
    .catch((thrown: unknown) => {
      if (thrown instanceof KvError && thrown.retry) return null
      throw thrown
    })
  const after = await client.getEntry(receipt.key)
  if (!result?.succeeded) return check(text(after?.value) !== receipt.value, 'a transfer that failed was applied')
  check((after?.revision ?? 0) >= result.revision, 'a read missed an acknowledged transfer')
  check(
    before.every((entry) => (entry?.revision ?? 0) < result.revision),
    'the revision of an account did not rise',
  )
}

export async function audit({ client, letters, key, check }: Workload): Promise<void> {
  const { entries } = await client.txn({ gets: Array.from(letters, (letter) => key(ACCOUNT, letter)) })
  const sum = entries.reduce((total, entry) => total + parseAccount(entry?.value).balance, 0)
  check(sum === 0, `transfers changed the sum of the accounts by ${sum}`)
}

/** Writes or deletes the same three keys in one batch, whose first key is not its smallest. */
export async function batch({ client, random, letters, key, check }: Workload): Promise<void> {
  const keys = [letters.length >> 1, letters.length - 1, 0].map((index) => key('batch', letters.charAt(index)))
  const value = random.below(4) === 0 ? null : String(random.below(2 ** 32))
  await client.batch(keys.map((one) => (value === null ? { delete: { key: one } } : { put: { key: one, value } })))
  const { entries } = await client.txn({ gets: keys })
  check(new Set(entries.map((entry) => text(entry?.value))).size === 1, 'a batch was applied in part')
}
