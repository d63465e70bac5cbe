/** Nodes send packed frames to each other, and protobuf messages to releases up to 0.2.0. */
import { expect, test } from '@jest/globals'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { TestCluster } from '../harness/cluster.ts'
import { buildRelease, hasRelease, isMixedWith, RELEASES } from '../harness/released.ts'

for (const { version, commit } of RELEASES.filter(isMixedWith)) {
  ;(hasRelease(commit) ? test : test.skip)(
    `every node replicates to the others when one of three runs ${version}`,
    async () => {
      const release = await buildRelease(commit)
      await using nodes = await TestCluster.reserve()
      for (const name of nodes.names) nodes.startNode(name, { checkout: name === 'n3' ? release : root })
      await nodes.ready()
      await nodes.replicated()
      for (const leader of nodes.names) {
        await until(`${leader} leads`, async () => {
          if ((await nodes.leader()) === leader) return true
          await nodes.ok(['range', 'transfer', '--to', leader])
          return false
        })
        // Together they exceed one frame.
        const value = Buffer.alloc(300_000, leader)
        await Promise.all(Array.from({ length: 8 }, (_, index) => nodes.kv.put(`${leader}/${index}`, value)))
        for (const name of nodes.names) await nodes.caughtUp(name)
        expect(await nodes.leader()).toBe(leader)
        expect(value.equals((await nodes.kv.get(`${leader}/7`))!)).toBe(true)
      }
    },
    600_000,
  )
}
