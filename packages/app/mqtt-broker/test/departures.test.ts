/** Shared subscriptions outlive their workers. */
import { expect } from '@jest/globals'
import { sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { send } from '../../../mqtt/mqtt-engine/test/exchanges.ts'
import { HEARTBEAT_MS, lasting, startCluster, tenant } from './failing-brokers.ts'
import { type Broker, publish } from './servers.ts'

const GROUP = '$share/g/a/b'
const SCAN_WITHIN_MS = 60_000

const worker = async (at: Broker, id: string, connect: Record<string, unknown>, ignores: string[] = []) =>
  (await at.connect(id, connect, ignores)).subscribe(GROUP, 1)

async function members({ state }: Broker): Promise<string> {
  const { routes } = await state.routes.list({ tenant })
  return routes!.flatMap(({ group, receiver }) => (group ? receiver : [])).join()
}

test('the clean members of a dead broker and the members whose session has expired leave their group', async () => {
  const [one, dying] = await (await startCluster()).brokers()
  await worker(dying, 'clean', { clean: true })
  await worker(dying, 'persistent', {})
  await (await worker(one, 'brief', lasting(1))).disconnect()
  await worker(one, 'alive', { clean: true })
  dying.kill()
  await until('they have left', async () => (await members(one)) === 'persistent,alive', SCAN_WITHIN_MS)
})

test('a clean member that was removed while its broker was paused is disconnected', async () => {
  const [one, paused] = await (await startCluster()).brokers()
  const client = await worker(paused, 'clean', { clean: true })
  const resume = paused.pause()
  await until('it is removed', async () => (await members(one)) === '', SCAN_WITHIN_MS)
  resume()
  await until('it is disconnected', () => client.socket.destroyed, SCAN_WITHIN_MS)
})

test('a full group makes room at once, but only at the expense of members that are gone', async () => {
  // No scan runs during the test.
  const one = await (await startCluster()).broker({ heartbeatMs: 100 * HEARTBEAT_MS })
  const all = await Promise.all(
    Array.from({ length: 200 }, (_, at) => worker(one, `w${at}`, lasting(at === 0 ? 1 : 600))),
  )
  await Promise.all(all.map((client) => client.disconnect()))
  await sleep(2_000)
  const granted = async (id: string) => (await worker(one, id, lasting(0))).all('suback')[0]?.granted
  expect([await granted('first'), await granted('second')]).toEqual([[1], [0x97]])
})

test.each(['a scan', 'its return', 'DISCONNECT', 'the death of its broker'])(
  'the jobs of a session that has ended go to another member once, after %s',
  async (occasion) => {
    const [one, other] = await (await startCluster()).brokers()
    const leaver = await worker(
      other,
      'leaver',
      { protocolVersion: 5, properties: { sessionExpiryInterval: 1, receiveMaximum: 1 } },
      ['publish'],
    )
    await send(await one.connect('p'), publish('in flight'), publish('waiting'))
    const heir = await worker(one, 'heir', {})
    if (occasion === 'the death of its broker') other.kill()
    else
      leaver.send({
        cmd: 'disconnect',
        reasonCode: 0,
        properties: { sessionExpiryInterval: occasion === 'DISCONNECT' ? 0 : 1 },
      })
    if (occasion === 'its return') await sleep(1_500).then(() => one.connect('leaver', lasting(1)))
    await sleep(SCAN_WITHIN_MS)
    expect(heir.payloads).toEqual(['in flight', 'waiting'])
  },
)
