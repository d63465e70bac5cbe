import { expect, test } from '@jest/globals'
import { Coalescer } from '../src/coalescer.ts'

test('each key has one write in flight, followed by the newest waiting one', async () => {
  const writes = new Coalescer()
  const started: string[] = []
  const ends = new Map<string, (error?: Error) => void>()
  const write = (key: string, value: string) =>
    writes.run(key, () => {
      started.push(value)
      return new Promise((resolve, reject) => ends.set(value, (error) => (error ? reject(error) : resolve())))
    })
  const first = write('lamp', 'on')
  const others = [write('lamp', 'off'), write('lamp', 'dim')]
  const door = write('door', 'shut')
  expect(started).toEqual(['on', 'shut'])
  ends.get('on')!(new Error('no majority'))
  await expect(first).rejects.toThrow('no majority')
  expect(started).toEqual(['on', 'shut', 'dim'])
  const last = write('lamp', 'on again')
  ends.get('dim')!()
  await Promise.all(others)
  ends.get('on again')!()
  ends.get('shut')!()
  await Promise.all([last, door])
  const afterIdle = write('lamp', 'off again')
  expect(started).toEqual(['on', 'shut', 'dim', 'on again', 'off again'])
  ends.get('off again')!()
  await afterIdle
})
