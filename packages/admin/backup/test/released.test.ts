import { expect, test } from '@jest/globals'
import { silentLog } from '@base-kv/base/internal'
import { v1 } from '@base-kv/protocol/internal'
import type { CallContext } from '@base-kv/rpc/internal'
import { backupPath } from '../src/backup-service.ts'
import { BackupService } from '../src/index.ts'

const services = ['kv.store']
const deps = { stores: new Map(), timers: { after: () => () => {} }, log: silentLog, plan: () => ({ services }) }

/** @returns the error of the call, or null */
const record = ({ table }: BackupService): Promise<unknown> =>
  new Promise((resolve) => {
    const request = Buffer.from(v1.BackupRecordRequest.encode({ services }).finish())
    table.unary![backupPath('Record')]!(request, {} as CallContext, resolve)
  })

test('the released constructor needs no `record`', async () => {
  expect(await record(new BackupService(deps))).toBeNull()
})

test('the released constructor uses a given `record`', async () => {
  const recorded: string[] = []
  await record(new BackupService({ ...deps, record: async (complete) => void recorded.push(...complete) }))
  expect(recorded).toEqual(services)
})
