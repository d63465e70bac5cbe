/** Queues in which a message was stored late. */
import { expect, test } from '@jest/globals'
import { inPublishedOrder } from '../src/published-order.ts'

/** `b1 7`: the seventh message of that broker. */
async function ordered(...pages: readonly string[][]): Promise<string[]> {
  async function* read() {
    for (const page of pages) {
      yield page.map((text) => {
        const [brokerId = '', number] = text.split(' ')
        return { brokerId, brokerCounter: Number(number) }
      })
    }
  }
  const found: string[] = []
  for await (const { brokerId, brokerCounter } of inPublishedOrder(read())) found.push(`${brokerId} ${brokerCounter}`)
  return found
}

test('a late message moves before later ones of its broker, also across a page boundary', async () => {
  expect(await ordered(['b1 1', 'b1 3', 'b2 9', 'b1 4'], ['b1 2', 'b1 5', 'b2 10'], ['b1 6'])).toEqual([
    'b1 1',
    'b1 2',
    'b1 3',
    'b2 9',
    'b1 4',
    'b1 5',
    'b2 10',
    'b1 6',
  ])
})

test('messages keep their stored order across a backward clock step', async () => {
  const [before, since] = [`b1 ${1_800_000_000_000_000}`, `b1 ${1_799_996_400_000_000}`]
  expect(await ordered([before, since])).toEqual([before, since])
})
