import type { KvError } from '@base-kv/base'
import type { BidiEvents, ClientBidi } from './channel-types.ts'
import { unpooled } from './unpooled.ts'

/** Adapts a call to an async iterable with backpressure. The call starts with the iteration. */
export async function* pullMessages(begin: (events: BidiEvents) => ClientBidi): AsyncGenerator<Buffer, void, void> {
  let arrived: Buffer[] = []
  let ended = false
  let failure: KvError | undefined
  let wake = (): void => {}
  const call = begin({
    onMessage(message) {
      arrived.push(unpooled(message))
      call.pause()
      wake()
    },
    onEnd(error) {
      ended = true
      failure = error
      wake()
    },
  })
  try {
    for (;;) {
      const messages = arrived
      arrived = []
      yield* messages
      if (arrived.length > 0) continue
      if (ended) break
      const woken = new Promise<void>((resolve) => {
        wake = resolve
      })
      call.resume()
      if (arrived.length === 0 && !ended) await woken
    }
  } finally {
    call.cancel()
  }
  if (failure !== undefined) throw failure
}
