import { expect } from '@jest/globals'
import { KvError, silentLog } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import type { Gateway, GatewayReply, GatewayRequest } from '@base-kv/server'
import { sleep, test } from '@base-kv/sim/stores'
import { Sweeper } from '../src/index.ts'

test.each(['second', 'first'])(
  'a lost range of routes holds back only its own step, whose cursor is %s',
  async (next) => {
    const [first, second] = [Buffer.from('first'), Buffer.from('second')]
    const steps = [
      { routes: [{ routes: [{ filter: 'a' }] }], commands: [{ key: first }], next: Buffer.from(next) },
      { commands: [{ key: second }] },
    ]
    const removed: string[] = []
    function execute({ store, write, key }: GatewayRequest, reply: GatewayReply): void {
      if (store === 'dist.worker') return reply(new KvError('TryLater', 'no quorum'))
      if (write) removed.push(Buffer.from(key).toString())
      reply(null, v1.SweepReply.encode(steps[first.compare(key) >= 0 ? 0 : 1]!).finish())
    }
    const range = { id: '1_0' as never, isLeader: true, boundary: { start: null, end: null } }
    const sweeper = new Sweeper(
      { store: 'inbox.store', isAwaited: false, ranges: () => [range] },
      {
        gateway: { execute, boundaryOf: () => null } as unknown as Gateway,
        clock: { monotonicMs: () => performance.now(), wallMs: () => Date.now() },
        timers: { after: (delayMs, run) => clearTimeout.bind(null, setTimeout(run, delayMs)) },
        log: silentLog,
      },
    )
    await sleep(45_000)
    sweeper.stop()
    expect(removed).toEqual(['second'])
  },
)
