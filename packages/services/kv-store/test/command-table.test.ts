import { expect, test } from '@jest/globals'
import { limits } from '@base-kv/base'
import { v1 } from '@base-kv/protocol'
import { writeOf } from '../src/client-writes.ts'
import { commands } from '../src/commands/table.ts'
import { KvCommand } from '../src/index.ts'
import { loneCoprocessor } from './lone-coprocessor.ts'

/** Among the kinds up to `increment`. */
const namesOf = (matches: (kind: number) => boolean) =>
  Object.entries(KvCommand)
    .filter(([, kind]) => kind <= KvCommand.increment && matches(kind))
    .map(([name]) => name)
    .join(' ')

test('every kind has a definition', () => {
  expect(namesOf((kind) => !commands.has(kind))).toBe('')
})

test('each pipeline operation that writes is the command of the same name', () => {
  const operations = Object.keys(v1.RawPipelineOp.prototype).filter((field) => field in KvCommand)
  expect(operations).toContain('put')
  for (const field of operations) expect(writeOf({ [field]: Buffer.alloc(0) })?.kind).toBe(KvCommand[field])
})

test('the coprocessor reports what the definitions declare', () => {
  const service = loneCoprocessor(1024)
  const key = Buffer.from('key')
  const empty = Buffer.alloc(0)
  expect(namesOf((kind) => service.isAtomic(kind))).toBe('batch txn')
  expect(namesOf((kind) => service.isUrgent(kind))).toBe('prepare decide abort finish')
  expect(namesOf((kind) => service.isBackgroundCommand(kind))).toBe('expire abort registerFeed dropFeed')
  expect(namesOf((kind) => service.weight(kind, empty) > 0)).toBe('delete compareAndSet increment')
  expect(limits.entryWeightMax / service.weight(KvCommand.delete, empty)).toBe(limits.removeKeysMax)
  expect(namesOf((kind) => !service.freesSpace(kind, empty))).toBe('put compareAndSet increment')
  expect(service.freesSpace(KvCommand.batch, v1.BatchRequest.encode({ ops: [{ put: { key } }] }).finish())).toBe(false)
  expect(service.check(99, empty)).toMatchObject({ code: 'BadRequest', message: 'kv.store has no command 99' })
})
