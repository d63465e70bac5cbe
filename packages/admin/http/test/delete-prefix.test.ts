import { once } from 'node:events'
import { expect, test } from '@jest/globals'
import type { SnapshotClient } from '@base-kv/client/internal'
import { startTestServer } from './test-server.ts'

test('deleting a prefix stops when its caller disconnects', async () => {
  const started = Promise.withResolvers<AbortSignal>()
  const client: Partial<SnapshotClient> = {
    async deleteRange(_span, options) {
      started.resolve(options!.signal!)
      await once(options!.signal!, 'abort')
      return 0
    },
  }
  const server = await startTestServer({ overrides: { keys: () => client as SnapshotClient } })
  try {
    const caller = new AbortController()
    const response = fetch(`http://${server.address}/kv/app/?recurse`, { method: 'DELETE', signal: caller.signal })
    const signal = await started.promise
    expect(signal.aborted).toBe(false)
    const stopped = once(signal, 'abort')
    caller.abort()
    await expect(response).rejects.toThrow()
    await stopped
  } finally {
    await server.close()
  }
})
