/** MQTT brokers are listed while the oldest node still runs the previous release. */
import { expect, test } from '@jest/globals'
import { freePorts, until } from '@base-kv/test-kit'
import { root } from '../harness/cli.ts'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { buildRelease, hasRelease, PREVIOUS_RELEASE } from '../harness/released.ts'

const { version, commit } = PREVIOUS_RELEASE

;(hasRelease(commit) ? test : test.skip)(
  `with a node of ${version}, a broker serves, and is listed, missed and forgotten`,
  async () => {
    const release = await buildRelease(commit)
    await using nodes = await TestCluster.reserve({ env: allStores })
    nodes.startNode('n1', { checkout: release })
    await until('n1 runs', async () => (await nodes.admin('n1', '/healthz')).status === 200)
    for (const name of ['n2', 'n3']) nodes.startNode(name, { checkout: root })
    await nodes.ready()
    const [tcp = '', admin = ''] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`)
    const broker = nodes.spawn(['mqtt', 'start', '--id', 'b1', '--tcp', tcp, '--admin', admin], { withinMs: 120_000 })
    const status = async () => (await nodes.run(['status', '-o', 'table'])).stdout
    try {
      await until('it is listed', async () => /^b1 +mqtt +up /m.test(await status()))
      expect((await fetch(`http://${admin}/readyz`)).status).toBe(200)
    } finally {
      broker.child.kill('SIGKILL')
    }
    await until('it is missed', async () => (await status()).includes('warning: MQTT broker b1 of tenant mqtt is down'))
    await nodes.ok(['mqtt', 'forget', 'b1'])
    expect(await status()).toMatch(/^healthy: 3 of 3 nodes/)
  },
  600_000,
)
