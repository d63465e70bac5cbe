import { expect } from '@jest/globals'
import { NodeCluster, test, text } from '@base-kv/sim/nodes'

test('a process that crashes while it starts does not take the address of its successor', async () => {
  const c = new NodeCluster(1)
  const node = c.nodes[0]!
  const depsOf = c.wiring.depsOf.bind(c.wiring)
  // A crash at an effect cannot interrupt the code that is running, which goes on to open its server.
  c.wiring.depsOf = (process) => {
    c.wiring.depsOf = depsOf
    const deps = depsOf(process)
    return {
      ...deps,
      startRpcServer: (options) => {
        node.crash()
        return deps.startRpcServer(options)
      },
    }
  }
  await expect(node.start()).rejects.toThrow('crashed while it was starting')

  await node.start()
  await c.client.put('a', '1')
  expect(text(await c.client.get('a'))).toBe('1')
})
