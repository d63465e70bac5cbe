import { expect, jest } from '@jest/globals'
import { startNodes, test } from '@base-kv/sim/nodes'
import { ok, start } from './simulated-cli.ts'

let defaults = ''
jest.unstable_mockModule('../src/cluster/local-endpoints.ts', () => ({ localEndpoints: () => defaults }))
await import('../src/cluster/local-endpoints.ts')

const namesIn = (json: string): string[] =>
  JSON.parse(json)
    .nodes.map(({ node }: { node: string }) => node)
    .sort()

test('status lists an address without a node only if the user gave it', async () => {
  const c = await startNodes(2)
  defaults = [...c.nodes.map(({ address }) => address), 'n3:1'].join()
  expect(namesIn(await ok(c, `status --endpoints ${defaults}`))).toEqual(['?', 'n1', 'n2'])
  const { result } = start(c, 'status')
  delete process.env.BASE_KV_ENDPOINTS
  expect(namesIn((await result).stdout)).toEqual(['n1', 'n2'])
})
