/** The worker thread of `startTestNode`. It posts the node's address once that is ready, and stops at the next message. */
import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { dirname, join } from 'node:path'
import { type MessagePort, parentPort, workerData } from 'node:worker_threads'
import { formatSize, KvError, limits, pollUntil, silentLog } from '@base-kv/base'
import { realClock, realTimers } from '@base-kv/process'
import { loadNodeConfig, type RunningNode, startNode } from '@base-kv/daemon'
import { LATEST_LEVEL } from '@base-kv/landscape'
import { loadLevelDbForTemporaryData } from '@base-kv/storage'

const START_ATTEMPTS_MAX = 10
const READY_POLL = { intervalMs: 10, timeoutMs: 60_000 }

async function freeAddress(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = server.address() as AddressInfo
  await once(server.close(), 'close')
  return `127.0.0.1:${port}`
}

/** A node must know its address before it listens, so another process can take the port first. */
async function startOnFreePorts(folder: string): Promise<RunningNode> {
  for (let attempt = 1; ; attempt++) {
    const overrides = {
      'node.name': 'test',
      dataDir: join(folder, String(attempt)),
      stores: ['kv.store'],
      'rpc.bind': await freeAddress(),
      'admin.bind': await freeAddress(),
      'storage.ballastBytes': 0,
      'storage.diskFreePercentMin': 0,
    }
    try {
      const deps = { log: silentLog, onPoison: failThread, hasNoFormerPeers: true }
      return await startNode(loadNodeConfig({ env: {}, overrides }), deps)
    } catch (thrown) {
      const mayBeTakenPort = thrown instanceof KvError && thrown.code === 'BadConfig'
      if (!mayBeTakenPort || attempt === START_ATTEMPTS_MAX) throw thrown
    }
  }
}

function failThread(error: KvError): void {
  queueMicrotask(() => {
    throw error
  })
}

/** The node's own refusals name settings, which the user of a test node cannot change. */
function requireDiskSpace({ stores }: RunningNode, folder: string): void {
  if (!stores.get('kv.store')?.describe().lowSpace) return
  throw new KvError(
    'NoSpace',
    `the test node needs ${formatSize(limits.diskFreeBytesMin)} of free space in ${folder}`,
    {
      hint: 'free disk space, or set TMPDIR to a directory on another disk',
    },
  )
}

/** A new cluster enables its feature level shortly after it begins to serve. */
async function untilReady({ stores }: RunningNode): Promise<void> {
  const isReady = (): boolean => [...(stores.get('kv.store')?.ranges ?? [])].some(({ level }) => level === LATEST_LEVEL)
  const succeeded = await pollUntil(isReady, READY_POLL, { clock: realClock, timers: realTimers })
  if (!succeeded) throw new KvError('TryLater', `the test node was not ready within ${READY_POLL.timeoutMs} ms`)
}

const parent = parentPort as MessagePort
await loadLevelDbForTemporaryData()
const node = await startOnFreePorts(workerData as string)
try {
  requireDiskSpace(node, dirname(workerData as string))
  await untilReady(node)
  parent.postMessage(node.address)
  await once(parent, 'message')
} finally {
  await node.stop()
}
// This ends only the thread.
process.exit()
