import { expect, test } from '@jest/globals'
import { CALL_LOAD } from '@base-kv/landscape'
import { ReceivedCalls } from '../src/balancing/received-calls.ts'
import { StoreRates } from '../src/balancing/store-rates.ts'

test('calls count for their own service, and those between nodes for none', () => {
  const calls = new ReceivedCalls()
  for (const path of ['KV/Get', 'KV/Scan', 'InboxStore/Insert', 'Peer/Forward', 'Cluster/Landscape'])
    calls.grpc(`/basekv.v1.${path}`)
  calls.http()
  expect(['kv.store', 'inbox.store', 'dist.worker'].map((service) => calls.costOf(service))).toEqual([
    2 * CALL_LOAD.grpc + CALL_LOAD.http,
    CALL_LOAD.grpc,
    0,
  ])
})

test('a rate rises at once, falls gradually, and disappears with the load', () => {
  const meter = new StoreRates()
  const rates = [7, 507, 5_507, 6_507, 6_507].map((total, at) => {
    meter.sample({ 'calls.load': total, 'reads.checks': 0 }, 5_000 * at)
    return meter.rates
  })
  expect(rates).toEqual([{}, { 'calls.load': 100 }, { 'calls.load': 1_000 }, { 'calls.load': 600 }, {}])
})
