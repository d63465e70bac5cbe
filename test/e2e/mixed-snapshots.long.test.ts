/** Consistent reads while one node still runs an earlier release. */
import { expect, test } from '@jest/globals'
import { decodeText, mirror, openClient } from '@base-kv/client/internal'
import { until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { still, TestCluster } from '../harness/cluster.ts'
import { buildRelease, hasRelease, isMixedWith, releasesSince } from '../harness/released.ts'

for (const { version, commit } of releasesSince('0.2.0').filter(isMixedWith)) {
  const hasSnapshots = version !== '0.2.0'
  ;(hasRelease(commit) ? test : test.skip)(
    `with a leader of ${version}, snapshots ${hasSnapshots ? 'work' : 'are refused'}, and exports, listings and mirrors work`,
    async () => {
      const release = await buildRelease(commit)
      await using nodes = await TestCluster.reserve({ env: still })
      for (const name of nodes.names) nodes.startNode(name, { checkout: name === 'n3' ? release : root })
      await nodes.ready()
      await nodes.replicated()
      using client = openClient({ endpoints: nodes.endpoints, timeoutMs: 30_000 })
      const publish = (value: string) => client.batch(['a', 'z'].map((key) => ({ put: { key, value } })))
      const lead = (at: number, to: string) =>
        until(`${to} leads`, async () => {
          const range = (await nodes.ranges())[at]!
          if (range.leader?.node === to) return true
          await client.transfer({ rangeId: range.id, to })
          return false
        })
      await client.split({ key: 'm' })
      await publish('old')
      await lead(0, 'n1')
      await lead(1, 'n3')

      if (hasSnapshots) {
        await using snapshot = await client.snapshot()
        await publish('newer than the snapshot')
        expect([await snapshot.getText('a'), await snapshot.getText('z')]).toEqual(['old', 'old'])
        await publish('old')
      } else {
        await expect(client.snapshot()).rejects.toMatchObject({ code: 'Unimplemented' })
      }
      const { stdout, stderr } = await nodes.run(['export', '--timeout', '30s'])
      expect(stdout).toBe('{"key":"a","value":"old"}\n{"key":"z","value":"old"}\n')
      expect(stderr.includes('the export is not a snapshot')).toBe(!hasSnapshots)
      expect((await nodes.admin('n1', '/kv')).json).toMatchObject({ items: [{ key: 'a' }, { key: 'z' }], cursor: null })
      using copy = mirror(client, {})
      await copy.ready
      await publish('new')
      await until('the mirror has the batch', () => decodeText(copy.get('a')) === 'new')
      expect(decodeText(copy.get('z'))).toBe('new')

      await lead(1, 'n2')
      await using snapshot = await client.snapshot()
      await lead(1, 'n3')
      await publish('later')
      await client.describe()
      expect([await snapshot.getText('a'), await snapshot.getText('z')]).toEqual(['new', 'new'])
    },
    600_000,
  )
}
