import { expect, test } from '@jest/globals'
import { warningForVersion } from '../src/etcd-cluster.ts'

test('only an etcd before 3.5 gets a warning', () => {
  expect(['3.3.25', '3.4.23', '3.5.0', '3.5.16', '3.10.1'].filter(warningForVersion)).toEqual(['3.3.25', '3.4.23'])
})
