/** A scan for abandoned wills reads every session, so it needs a reason if it is slow. */
import { setTimeout as sleep } from 'node:timers/promises'
import { expect } from '@jest/globals'
import { KvError } from '@base-kv/base'
import { inboxCalls, InboxQuery } from '@base-kv/state-client'
import { test } from '@base-kv/sim/stores'
import type { Broker, StartServices } from './host.ts'

const heartbeatMs = 1_000
const SCAN_INTERVAL_MS = 4 * heartbeatMs
const will = { topic: 'a/b', payload: 'offline', qos: 1 }
const isScan = ({ kind, write }: Broker['calls'][number]) => kind === InboxQuery.listWills && !write

export function willScanSuite(startServices: StartServices): void {
  /** A broker whose scans take a second, and that has no reason for another. */
  async function start() {
    const stores = await startServices()
    const one = await stores.broker({ heartbeatMs })
    one.faults.around = (call, run) => (isScan(call) ? sleep(1_000).then(run) : run())
    const watcher = await (await one.connect('watcher')).subscribe('a/b', 1)
    await sleep(3 * SCAN_INTERVAL_MS)
    return { stores, one, watcher, scans: () => one.calls.filter(isScan).length }
  }

  test('without a reason, slow scans are rare', async () => {
    const { scans } = await start()
    const before = scans()
    await sleep(60_000)
    expect(scans()).toBe(before)
    await sleep(60_000)
    expect(scans()).toBe(before + 1)
  })

  test.each([0, 5_000])('the wills of a broker that dies after %i ms are published promptly', async (lifeMs) => {
    const { stores, one, watcher } = await start()
    const two = await stores.broker({ heartbeatMs })
    await two.connect('mortal', { will })
    await sleep(lifeMs)
    two.faults.around = () => Promise.reject(new KvError('Unreachable', 'dead'))
    one.faults.aroundLive = ({ topic }, run) => void (topic?.includes(two.id) || run())
    await sleep(3 * heartbeatMs + SCAN_INTERVAL_MS + 1_500)
    expect(watcher.payloads).toEqual(['offline'])
  })

  test('a will that a failure has left is published at the next opportunity', async () => {
    const { one, watcher } = await start()
    const mortal = await one.connect('mortal', { will })
    const { around } = one.faults
    one.faults.around = (call, run) => {
      if (call.kind !== inboxCalls.getWill.kind || call.write) return run()
      one.faults.around = around
      return Promise.reject(new KvError('TryLater', 'no leader'))
    }
    mortal.socket.destroy()
    await sleep(SCAN_INTERVAL_MS + 1_500)
    expect(watcher.payloads).toEqual(['offline'])
  })

  test('a broker is not declared dead before its first heartbeat', async () => {
    const stores = await startServices()
    const one = await stores.broker({ heartbeatMs })
    const watcher = await (await one.connect('watcher')).subscribe('a/b', 1)
    await sleep(2 * SCAN_INTERVAL_MS - heartbeatMs / 2)
    const two = await stores.broker({ heartbeatMs })
    const client = await two.connect('alive', { will })
    await sleep(3 * SCAN_INTERVAL_MS)
    expect([watcher.payloads, client.socket.destroyed]).toEqual([[], false])
  })
}
