/** Messages pass between the protocol versions. */
import { expect } from '@jest/globals'
import { test } from '@base-kv/sim/stores'
import { publish, startServices } from './servers.ts'

const properties = { contentType: 'text/plain', correlationData: Buffer.from('7'), userProperties: { a: ['1', '2'] } }
const lasting = { protocolVersion: 5, properties: { sessionExpiryInterval: 60 } }

test('live, queued, shared and retained messages cross versions', async () => {
  const [one, two] = await (await startServices()).twoBrokers()
  const live = await (await one.connect('live', { protocolVersion: 5 })).subscribe('a/+', 2)
  const old = await (await one.connect('old')).subscribe('a/+', 1)
  const worker = await (await one.connect('worker', lasting)).subscribe('$share/g/a/+', 1)
  await (await (await one.connect('away', lasting)).subscribe('a/+', 2)).disconnect()
  const [newer, older] = [await two.connect('p5', lasting), await two.connect('p3')]
  newer.send(publish('five', 2, { properties, retain: true }))
  await newer.expect('pubcomp')
  older.send(publish('three'))
  await older.expect('puback')

  const away = await two.connect('away', lasting)
  for (const client of [live, old, worker, away]) expect(await client.payloadsUpTo('three')).toEqual(['five', 'three'])
  for (const client of [live, worker, away]) {
    expect(client.all('publish').map((one) => one.properties)).toEqual([properties, undefined])
  }
  const late = await (await two.connect('late', { protocolVersion: 5 })).subscribe('a/b', 1)
  expect((await late.expect('publish'))[0]).toMatchObject({ retain: true, properties })
})
