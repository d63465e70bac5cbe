/** Throttled tasks resume soon after the process was suspended in the middle of one of their runs. */
import { performance } from 'node:perf_hooks'
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals'
import { silentLog } from '@base-kv/base'
import { realClock } from '@base-kv/process'
import { Balancing } from '../src/balancing/balancing.ts'
import { LandscapeDirectory } from '../src/landscape-directory.ts'

const SUSPENDED_MS = 60_000

let nowMs = 0
beforeEach(() => {
  jest.useFakeTimers({ doNotFake: ['performance'] })
  jest.spyOn(performance, 'now').mockImplementation(() => nowMs)
})
afterEach(() => {
  jest.restoreAllMocks()
  jest.useRealTimers()
})

function advance(ms: number) {
  nowMs += ms
  jest.advanceTimersByTime(ms)
}

/** The process is suspended during the first read. */
const suspendingLandscape = () =>
  jest
    .fn(() => ({ stores: [] }))
    .mockImplementationOnce(() => {
      nowMs += SUSPENDED_MS
      return { stores: [] }
    })

test('the leader directory reads the landscape again', () => {
  const landscape = suspendingLandscape()
  const directory = new LandscapeDirectory(landscape, realClock)
  directory.leaderOfKey('kv.store', Buffer.from('k'))
  advance(5_000)
  directory.leaderOfKey('kv.store', Buffer.from('k'))
  expect(landscape).toHaveBeenCalledTimes(2)
})

test('the balancers read the landscape again', () => {
  const landscape = suspendingLandscape()
  const overlay = { landscape, choices: () => new Map(), states: () => [], reportState: () => true }
  const deps = {
    config: { node: { name: 'n1' } },
    storages: new Map(),
    stores: new Map(),
    overlay,
    clusterClock: realClock,
    cpu: { limitCores: Infinity },
    log: silentLog,
  }
  const balancing = new Balancing({ registry: [], of: new Map() } as never, deps as never)
  advance(100)
  expect(landscape).toHaveBeenCalledTimes(1)
  balancing.landscapeChanged()
  advance(5_000)
  balancing.stop()
  expect(landscape).toHaveBeenCalledTimes(2)
})
