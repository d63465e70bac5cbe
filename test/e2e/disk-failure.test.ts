/** A storage write that fails ends the process with exit code 74 at once, and loses nothing that was acknowledged. */
import { expect, test } from '@jest/globals'
import { isLinuxFor } from '@base-kv/test-kit'
import { TestCluster } from '../harness/cluster.ts'

const LIMIT_BYTES = 8 * 1024 * 1024

test('a file that may not grow: exit code 74; after a restart all acknowledged writes are there', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1, settings: { storage: { diskFreeBytesMin: 0 } } })
  // `ulimit -f` counts in blocks of 512 bytes; a write beyond it fails with EFBIG.
  const limited = cluster.startNode('n1', { through: ['sh', '-c', `ulimit -f ${LIMIT_BYTES / 512}; exec "$@"`, '-'] })
  await cluster.ready()
  const exited = new AbortController()
  void limited.ended.then(() => exited.abort())
  const valueOf = (key: string) => Buffer.alloc(256 * 1024, key)
  const acknowledged: string[] = []
  const fill = async () => {
    for (let i = 0; i < 1_000; i++) {
      const key = `large/${i}`
      await cluster.kv.put(key, valueOf(key), { signal: exited.signal })
      acknowledged.push(key)
    }
  }
  await expect(fill()).rejects.toThrow()
  expect(await limited.ended).toMatchObject({ code: 74 })
  expect(acknowledged.length).toBeGreaterThan(5)

  const restarted = cluster.startNode('n1')
  await cluster.ready()
  for (const key of acknowledged) expect(valueOf(key).equals((await cluster.kv.get(key))!)).toBe(true)
  await cluster.stop('n1')
  expect(await restarted.ended).toMatchObject({ code: 0 })
})

const onLinux = isLinuxFor('a full log output', '/dev/full') ? test : test.skip

onLinux('a node that cannot write its log output still serves and stops cleanly', async () => {
  await using cluster = await TestCluster.reserve({ nodes: 1 })
  const node = cluster.startNode('n1', { through: ['sh', '-c', 'exec "$@" >/dev/full', '-'] })
  await cluster.ready()
  await cluster.kv.put('k', 'v')
  await cluster.stop('n1')
  expect(await node.ended).toMatchObject({ code: 0, stdout: '' })
})
