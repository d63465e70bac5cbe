import { silentLog } from '@base-kv/base'
import { VirtualTime } from '@base-kv/test-kit'
import { KvCoprocessor, KvRuntime } from '../src/index.ts'

/** A coprocessor without a store. Its only voter is its own clock. */
export function loneCoprocessor(valueBytesMax: number) {
  const time = new VirtualTime()
  const runtime = new KvRuntime({}, { clock: time, timers: time, log: silentLog })
  const now = () => ({ passedMs: time.wallMs(), notPassedMs: time.wallMs() })
  return new KvCoprocessor(
    { valueBytesMax },
    Object.assign(runtime, { quorumClock: () => ({ now, extrapolate: now, sampled: () => null }) }),
  )
}
