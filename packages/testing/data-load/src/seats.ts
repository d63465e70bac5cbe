/** Transactions that read spans, which must see no phantoms, and that increment keys without reading them. */
import { text, type Workload } from './workload.ts'

const SEATS = 1

/** Takes a seat if one is free, and otherwise frees one. Each worker adds a key of its own, so only the scans conflict. */
export async function takeSeat({ client, random, letters, key, check }: Workload, worker: number): Promise<void> {
  const prefixes = [key('seat/', letters.charAt(0)), key('seat/', letters.slice(-1))]
  const own = `${prefixes[random.below(prefixes.length)]}${worker}`
  const reverse = random.below(2) === 0
  const taken = await client.transact(
    async (tx) => {
      const keys: Uint8Array[] = []
      for (const prefix of prefixes) for await (const seat of tx.scan({ prefix, reverse })) keys.push(seat.key)
      if (keys[0] && keys.length >= SEATS) tx.delete(keys[0])
      else tx.put(own, '')
      return keys.length
    },
    { attemptsMax: 4 },
  )
  check(taken <= SEATS, `a transaction missed a key that was added to its span: ${taken} of ${SEATS} seats are taken`)
}

/** Moves an amount between two counters in different ranges, which therefore sum to 0. */
export async function incrementPair({ client, random, letters, key, check }: Workload): Promise<void> {
  const keys = [key('pair', letters.charAt(0)), key('pair', letters.slice(-1))]
  const amount = 1 + random.below(100)
  const { entries } = await client.txn({
    writes: keys.map((one, index) => ({ increment: { key: one, delta: index === 0 ? amount : -amount } })),
    gets: keys,
  })
  const sum = entries.reduce((total, entry) => total + Number(text(entry?.value)), 0)
  check(sum === 0, `increments changed the sum of two counters by ${sum}`)
}

/** Reads the counters of `incrementPair` slowly enough to conflict, so that `transact` has to pin them. */
export async function readPair({ client, random, letters, key, check, sleep, pauseMs }: Workload): Promise<void> {
  const first = key('pair', letters.charAt(0))
  const second = key('pair', letters.slice(-1))
  const isScan = random.below(2) === 0
  const sum = await client.transact(
    async (tx) => {
      let total = Number(text(await tx.get(first)))
      await sleep(4 * pauseMs)
      if (!isScan) return total + Number(text(await tx.get(second)))
      for await (const { value } of tx.scan({ prefix: second })) total += Number(text(value))
      return total
    },
    { attemptsMax: 4 },
  )
  check(sum === 0, `a transaction that only reads saw two counters with the sum ${sum}`)
}
