/**
 * Makes a pipelined request wait for the responses before it. Node would start all of them at once, so that one connection
 * could hold any share of the node's limits, and it never closes their responses if the connection ends first.
 */
import type { ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { KvError } from '@base-kv/base'

const WAITING_MAX = 128

const waiting = new WeakMap<Socket, number>()

/** `start` is never called if the connection ends first. */
export function awaitPipelined(response: ServerResponse, start: (refusal?: KvError) => void): void {
  if (response.socket) return start()
  const { socket } = response.req
  const count = waiting.get(socket) ?? 0
  if (count >= WAITING_MAX) {
    const hint = 'wait for responses before sending more'
    return start(new KvError('TryLater', `${count} requests are already pipelined on this connection`, { hint }))
  }
  waiting.set(socket, count + 1)
  // Node emits the event before it has finished assigning the socket.
  response.once('socket', () =>
    process.nextTick(() => {
      waiting.set(socket, (waiting.get(socket) ?? 1) - 1)
      start()
    }),
  )
}
