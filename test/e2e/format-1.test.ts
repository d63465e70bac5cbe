import { execFileSync } from 'node:child_process'
import { expect, test } from '@jest/globals'
import { ChildNodes } from '../harness/child-nodes.ts'
import { root } from '../harness/cli.ts'
import { allStores } from '../harness/cluster.ts'
import { assertSample, writeSample } from '../harness/sample-data.ts'

test('a format 1 data directory, killed with unflushed entries, opens whole and survives the upgrade', async () => {
  await using nodes = await ChildNodes.configure(1)
  const endpoint = nodes.endpoints[0]!
  execFileSync('tar', ['-xzf', `${root}test/fixtures/format-1.tar.gz`, '-C', nodes.folder('n1')])
  nodes.start('n1', allStores)
  await nodes.ready('n1')

  for (const name of ['flushed', 'unflushed']) await assertSample(nodes.client, endpoint, name)
  expect((await nodes.ranges()).map(({ startKey }) => Buffer.from(startKey ?? []).toString())).toEqual(['', 'h', 't'])
  expect(await nodes.ok(['balancer', 'list', '-o', 'table'])).toContain('votersPerRange=5')

  await nodes.ok(['cluster', 'upgrade'])
  await writeSample(nodes.client, endpoint, 'upgraded')
  await nodes.stop('n1', 'SIGKILL')
  nodes.start('n1', allStores)
  await nodes.ready('n1')
  for (const name of ['flushed', 'unflushed', 'upgraded']) await assertSample(nodes.client, endpoint, name)
})
