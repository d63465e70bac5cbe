/** The aedes persistence on three nodes, without faults and while the leader is repeatedly killed and restarted. */
import { afterAll, beforeAll, beforeEach, describe } from '@jest/globals'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { persistenceSuite } from '../harness/persistence-suite.ts'

const TESTS_PER_KILL = 12

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ env: allStores, failover: true })
})
afterAll(() => cluster?.close())

describe('three nodes', () => {
  persistenceSuite(() => cluster.endpoints)
})

describe('three nodes whose leader is killed', () => {
  let started = 0
  beforeEach(async () => {
    if (started++ % TESTS_PER_KILL !== 0) return
    await cluster.ready()
    const leader = await cluster.leader('inbox.store')
    await cluster.stop(leader, 'SIGKILL')
    cluster.startNode(leader)
  })
  afterAll(() => cluster.ready())

  persistenceSuite(() => cluster.endpoints)
})
