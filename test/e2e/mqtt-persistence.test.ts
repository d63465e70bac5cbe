/** The aedes persistence on one node. mqtt-persistence.long.test.ts runs the same suite on three. */
import { afterAll, beforeAll } from '@jest/globals'
import { allStores, TestCluster } from '../harness/cluster.ts'
import { persistenceSuite } from '../harness/persistence-suite.ts'

let cluster: TestCluster
beforeAll(async () => {
  cluster = await TestCluster.start({ nodes: 1, env: allStores })
})
afterAll(() => cluster?.close())

persistenceSuite(() => cluster.endpoints)
