/**
 * Random histories of a subscriber whose backlog is many times its `queueMax`, while brokers are restarted, killed and cut off
 * from live messages. Every acknowledged message must arrive, in order. `SIM_SEED` selects other histories.
 */
import { expect } from '@jest/globals'
import { currentSimulation, sleep, test } from '@base-kv/sim/stores'
import { until } from '@base-kv/test-kit'
import { type FailingBroker, lasting, startCluster, type TestClient } from './failing-brokers.ts'
import { publish } from './servers.ts'

const STEPS = 150
const OPTIONS = { queueMax: 50, memoryBytes: 2 * 1024 * 1024 }

const below = (bound: number): number => currentSimulation().guest.random.below(bound)

/** Acknowledges only when it is told to, and remembers what a client with a persistent session must. */
class Subscriber {
  readonly got: string[] = []
  client!: TestClient
  readonly #seen = new Set<string>()
  /** The identifiers of the QoS 2 messages that await PUBREL. */
  readonly #held = new Set<number | undefined>()

  async connect(broker: FailingBroker): Promise<void> {
    this.client?.socket.destroy()
    const properties = { sessionExpiryInterval: 86_400, receiveMaximum: [1, 20, 500][below(3)] }
    this.client = await broker.connect('c', below(2) ? {} : lasting(0, { properties }), ['publish', 'pubrel'])
  }

  async handle(rounds: number): Promise<void> {
    for (let left = rounds; left > 0; left--) {
      for (const { cmd, qos, messageId, payload, dup } of this.client.received.splice(0)) {
        if (cmd === 'pubrel') this.#held.delete(messageId)
        else if (cmd !== 'publish') continue
        else if (!this.#held.has(messageId)) this.#take(String(payload), qos === 1 && Boolean(dup))
        if (cmd === 'publish' && qos === 2) this.#held.add(messageId)
        this.client.send({
          cmd: cmd === 'pubrel' ? 'pubcomp' : qos === 1 ? 'puback' : 'pubrec',
          messageId,
          reasonCode: 0,
        })
      }
      await sleep(1 + below(30))
    }
  }

  #take(payload: string, mayRepeat: boolean): void {
    if (!this.#seen.has(payload) || !mayRepeat) this.got.push(payload)
    this.#seen.add(payload)
  }
}

test.each([[[1]], [[2]], [[1, 2]]])('a long backlog arrives whole and in order, with QoS %j', async (qosLevels) => {
  const cluster = await startCluster()
  const sources = await Promise.all([0, 1].map(async (at) => (await cluster.broker(OPTIONS)).connect(`source ${at}`)))
  const sent = sources.map((): string[] => [])
  let home = await cluster.broker(OPTIONS)
  const subscriber = new Subscriber()
  await subscriber.connect(home)
  await subscriber.client.subscribe('a/b', 2)

  async function burst(source: TestClient, at: number): Promise<void> {
    const [qos, own] = [qosLevels[below(qosLevels.length)]!, sent[at]!]
    const payloads = Array.from({ length: 1 + below(60) }, (_, next) => `${at} ${own.length + next}`)
    own.push(...payloads)
    source.received.length = 0
    source.send(...payloads.map((payload) => publish(payload, qos)))
    await source.expect(qos === 1 ? 'puback' : 'pubcomp', payloads.length)
  }

  let longest = 0
  for (let step = 0; step < STEPS; step++) {
    const fault = below(16)
    const isDeaf = (home.faults.isDeaf = fault === 0)
    await Promise.all([subscriber.handle(below(step % 50 < 30 ? 2 : 20)), ...(below(2) ? sources.map(burst) : [])])
    home.faults.isDeaf = false
    if (isDeaf) home.faults.reportGap()
    longest = Math.max(longest, (await cluster.session('c'))?.qos12?.count ?? 0)
    if (fault === 1) await home.server.close()
    if (fault === 2) home.kill()
    if (fault === 1 || fault === 2) home = await cluster.broker(OPTIONS)
    if (fault === 1) await Promise.all(sources.map(burst))
    if (fault >= 1 && fault <= 3) await subscriber.connect(home)
  }
  await until('the queue is empty', async () => {
    await subscriber.handle(200)
    return !(await cluster.session('c'))?.qos12?.count
  })
  expect(sent.map((_, at) => subscriber.got.filter((payload) => payload.startsWith(`${at} `)))).toEqual(sent)
  expect((await cluster.session('c'))?.qos12?.dropped).toBe(0)
  expect(longest).toBeGreaterThan(4 * OPTIONS.queueMax)
})
