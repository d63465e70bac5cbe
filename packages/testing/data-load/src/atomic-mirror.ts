/** Checks that the client library's mirror never holds half of a transfer or batch. */
import { type Mirror, mirror } from '@base-kv/client/internal'
import { ACCOUNT, parseAccount } from './bank.ts'
import { text, type Workload } from './workload.ts'

/** Opens a mirror that is checked after every group of changes. */
export function checkedMirror(load: Workload, signal: AbortSignal): Mirror {
  const { client, letters, key, check } = load
  // Outages are expected here. Without `onStatus`, the client would print a warning about them.
  const copy = mirror(client, {}, { signal, onChange, onStatus() {} })
  function onChange(): void {
    const sum = Array.from(letters).reduce((all, one) => all + parseAccount(copy.get(key(ACCOUNT, one))).balance, 0)
    check(sum === 0, `the accounts of a mirror sum to ${sum}`)
    const batch = [0, letters.length >> 1, letters.length - 1].map((index) => key('batch', letters.charAt(index)))
    check(new Set(batch.map((one) => text(copy.get(one)))).size === 1, 'a mirror holds part of a batch')
  }
  return copy
}

/** Loads a mirror while the keys are changing. */
export async function loadMirror(load: Workload, signal: AbortSignal): Promise<void> {
  const account = load.key(ACCOUNT)
  const before = await load.client.getEntry(account)
  using copy = checkedMirror(load, signal)
  await copy.ready
  load.check((copy.getEntry(account)?.revision ?? 0) >= (before?.revision ?? 0), 'a new mirror missed a write')
}

/**
 * Compares the accounts with a read.
 * @returns a difference, or null
 */
export async function mirrorDifference({ client, letters, key }: Workload, copy: Mirror): Promise<string | null> {
  if (!copy.connected) return 'the mirror is not connected'
  const keys = Array.from(letters, (letter) => key(ACCOUNT, letter))
  const { entries } = await client.txn({ gets: keys })
  const stale = keys.find((one, index) => copy.getEntry(one)?.revision !== entries[index]?.revision)
  return stale === undefined ? null : `the mirror missed a write of ${stale}`
}
