/** Runs the released entry points with only the arguments that earlier releases accepted. */
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base/internal'
import { freePorts, until } from '@base-kv/test-kit/internal'
import { effectiveSettings, loadNodeConfig, startNode } from '../src/index.ts'
import { realNodeIo } from '../src/node-io.ts'

test('a node runs on I/O dependencies without `poolReads`', async () => {
  const [dataDir, [rpc, admin]] = [await mkdtemp(join(tmpdir(), 'base-kv-released-')), await freePorts(2)]
  const addresses = { 'rpc.bind': `127.0.0.1:${rpc}`, 'admin.bind': `127.0.0.1:${admin}` }
  const storage = { 'storage.ballastBytes': 0, 'storage.diskFreePercentMin': 0 }
  const overrides = { 'node.name': 'n1', dataDir, stores: ['kv.store'], ...storage, ...addresses }
  const { poolReads: _added, ...io } = realNodeIo
  const node = await startNode(loadNodeConfig({ env: {}, overrides }), { log: silentLog, onPoison() {} }, io)
  try {
    const store = node.stores.get('kv.store')!
    await until('the node leads its range', () => [...store.ranges].some((range) => range.isLeader))
    expect(store.describe().statistics['disk.logStalledMs']).toBeUndefined()
  } finally {
    await node.stop()
    await rm(dataDir, { recursive: true })
  }
})

test('a configuration without the later storage settings gets their defaults', () => {
  const config = loadNodeConfig({ env: {}, overrides: { 'node.name': 'n1', dataDir: tmpdir() } })
  const { diskFreePercentMin, scanBytesPerSecond: _added, ...storage } = config.storage
  for (const given of [storage, { ...storage, diskFreePercentMin: undefined }])
    expect(effectiveSettings({ ...config, storage: given })['storage.diskFreePercentMin']).toBe(diskFreePercentMin)
})
