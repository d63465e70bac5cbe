import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { realClock, realTimers } from '@base-kv/process'
import { Backlogs } from '@base-kv/inbox-store'
import { KvRuntime } from '@base-kv/kv-store'
import type { RangeWriter } from '@base-kv/range'
import { loadNodeConfig } from '../src/index.ts'
import { hostedServices } from '../src/hosted-services.ts'

test.each(Object.entries(hostedServices))(
  '%s does not mistake a command of a later release for a known one',
  (_name, service) => {
    const kv = new KvRuntime({}, { clock: realClock, clusterClock: realClock, timers: realTimers, log: silentLog })
    const coprocessor = service.makeCoprocessor(
      loadNodeConfig({ env: { BASE_KV_NODE_NAME: 'n1', BASE_KV_DATA_DIR: 'd' } }),
      { clock: realClock, dropped: { oldest: 0, newest: 0 }, backlogs: new Backlogs(), kv },
    )
    const untouched = {} as RangeWriter
    expect(() => coprocessor.mutate(120, new Uint8Array(0), untouched)).toThrow('kind 120')
  },
)
