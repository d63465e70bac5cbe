/**
 * Devices with persistent sessions get the same messages, and leave, return or start clean together. The bystanders are a
 * connected subscriber and an application that makes small puts.
 */
import { backlogLimits } from '@base-kv/state-client'
import { until } from '@base-kv/test-kit'
import { FleetSite, SILENCE_MS } from './fleet-site.ts'
import type { MqttClient } from './mqtt-client.ts'
import { chargeForPurges } from './purge-cost.ts'
import { type Case, type Measured, simulated, sleep, times } from './scenario.ts'

const MIB = 2 ** 20
const DEVICES = 2_000
/** Stands for the default of 1,000. */
const QUEUE_MAX = 20
/** Stands for the 10 minutes after which a client counts as long absent. */
const ABSENCE_MS = 5_000

const payloadsOf = (name: string, count: number, bytes = 0): string[] =>
  times(count, (at) => `${name} ${at} `.padEnd(bytes, '0123456789'))

/** @returns the messages per second that the clients get, from the start of `work` to the last one that arrives during it */
async function arrivalRate(clients: readonly MqttClient[], work: () => Promise<void>): Promise<number> {
  const startMs = performance.now()
  await work()
  const timesMs = clients.flatMap(({ arrivedMs }) => [...arrivedMs.values()].filter((atMs) => atMs > startMs))
  return timesMs.length && (1_000 * timesMs.length) / (Math.max(...timesMs) - startMs)
}

function shortenAbsence(): Disposable {
  const { absenceMs } = backlogLimits
  Object.assign(backlogLimits, { absenceMs: ABSENCE_MS })
  return { [Symbol.dispose]: () => void Object.assign(backlogLimits, { absenceMs }) }
}

/**
 * The devices get messages while they are connected, and more when they return, which gives the rate. They then leave again and
 * start clean, which empties their queues.
 */
async function broadcasts(count: number, messages: number, bytes: number): Promise<Measured> {
  const site = await FleetSite.start()
  const devices = await site.devices(count, 'all')
  const [live, missed] = [payloadsOf('live', messages, bytes), payloadsOf('missed', messages, bytes)]
  await site.publish('all', live)
  await site.expectAll('a connected device', devices, live)
  await site.leave(devices)
  await site.publish('all', missed)
  const rate = await arrivalRate(devices, async () => {
    await site.resume(devices)
    await site.expectAll('a device that returned', devices, missed)
  })

  await site.leave(devices)
  await site.publish('all', ['discarded'])
  await site.resume(devices, { clean: true })
  await Promise.all(devices.map((device) => device.subscribe('all', 1)))
  await site.publish('all', ['fresh'])
  await site.expectAll('a clean device', devices, ['fresh'])
  const withOld = devices.filter(({ arrivedMs }) => arrivedMs.has('discarded'))
  site.calls.fail('a clean device got a message of its previous session', withOld.length)
  return site.finish(rate, 'messages/s')
}

/** An image takes a minute to cross the links of some devices. The link of one more device carries nothing. */
async function slowLinks(): Promise<Measured> {
  const bytesPerSecond = 16 * 1_024
  const site = await FleetSite.start()
  const devices = await site.devices(5, 'all', { bytesPerSecond: () => bytesPerSecond })
  let isStuck = false
  const stuck = await site.subscriber('stuck', 'all', { bytesPerSecond: () => (isStuck ? 0 : bytesPerSecond) })
  isStuck = true
  const payloads = [...payloadsOf('image', 1, MIB), 'reboot']
  const rate = await arrivalRate(devices, async () => {
    await site.publish('all', payloads)
    await site.expectAll('a slow device', devices, payloads, (1_500 * MIB) / bytesPerSecond)
  })
  site.calls.fail('a device that kept reading was disconnected', devices.filter((one) => !one.isConnected).length)
  if (stuck.isConnected) site.calls.fail('a device that reads nothing is still connected')
  return site.finish(rate, 'messages/s')
}

/**
 * Broadcasts take the queues of absent devices past `queueMax`, where together they are larger than the room for all backlogs.
 * A connected archive then falls behind a burst.
 */
async function absentDevices(): Promise<Measured> {
  const site = await FleetSite.start({ 'mqtt.queueMax': QUEUE_MAX })
  for (const { disk } of site.cluster.nodes) disk.resize(40 * MIB)
  const devices = await site.devices(200, 'all')
  await site.leave(devices)
  const missed = payloadsOf('missed', 2 * QUEUE_MAX, 1_200)
  for (const payload of missed) await site.publish('all', [payload])

  const archive = await site.subscriber('archive', 'meter', { perSecond: 500 })
  const readings = payloadsOf('reading', 1_000, 100)
  const rate = await arrivalRate([archive], async () => {
    await site.publish('meter', readings)
    await site.expectAll('the connected archive', [archive], readings)
  })
  await site.resume(devices)
  await site.expectAll('a device that returned', devices, missed.slice(0, QUEUE_MAX))
  return site.finish(rate, 'messages/s')
}

/**
 * The queue of an absent dashboard fills with retained states, and refuses the last state of each topic. The dashboard returns
 * and subscribes again, so it gets those last states before most of its backlog.
 */
async function retainedStates(topics: number, updates: number, perSecond: number): Promise<Measured> {
  using _absence = shortenAbsence()
  const site = await FleetSite.start({ 'mqtt.queueMax': QUEUE_MAX })
  const topicOf = (at: number): string => `state/${at % topics}`
  const dashboard = await site.subscriber('dashboard', 'state/#')
  await site.leave([dashboard])
  const [old, current] = [payloadsOf('closed', updates), payloadsOf('open', topics)]
  await site.publish(topicOf, old, { retain: true })
  await sleep(ABSENCE_MS)
  await site.publish(topicOf, current, { retain: true })

  await site.resume([dashboard], { perSecond })
  await dashboard.subscribe('state/#', 1)
  // The backlog pauses while the dashboard takes the retained messages.
  const silenceMs = SILENCE_MS + (1_000 * topics) / perSecond
  const rate = await arrivalRate([dashboard], () => site.expectAll('the dashboard', [dashboard], old, silenceMs))
  const upToDate = (): number => current.filter((state, at) => dashboard.latest.get(topicOf(at)) === state).length
  await site.settle(upToDate, topics)
  site.calls.fail('the dashboard ended with a stale state', topics - upToDate())
  return site.finish(rate, 'messages/s')
}

/** One worker has replaced three that left long ago. It is slower than a burst of jobs, for which its backlog has room. */
async function goneWorkers(): Promise<Measured> {
  using _absence = shortenAbsence()
  const filter = '$share/workers/jobs'
  const site = await FleetSite.start({ 'mqtt.queueMax': QUEUE_MAX })
  await site.leave(await site.devices(3, filter))
  await sleep(ABSENCE_MS)
  const worker = await site.subscriber('worker', filter, { perSecond: 200 })
  const jobs = payloadsOf('job', 500)
  const rate = await arrivalRate([worker], async () => {
    await site.publish('jobs', jobs)
    await site.settle(() => worker.arrivedMs.size, jobs.length)
  })
  site.calls.fail('a job did not reach the only connected worker', jobs.length - worker.arrivedMs.size)
  return site.finish(rate, 'jobs/s')
}

/** Devices with long queues start clean at once, and the nodes then purge those queues. */
async function purge(): Promise<Measured> {
  using cost = chargeForPurges()
  const site = await FleetSite.start()
  const devices = await site.devices(200, 'all')
  await site.leave(devices)
  const missed = payloadsOf('missed', 200)
  await site.publish('all', missed)
  await site.resume(devices, { clean: true })

  const purged = (): number => cost.keys / site.cluster.nodes.length
  const queued = devices.length * missed.length
  await until('the purge begins', () => purged() > 0, 120_000)
  const startMs = performance.now()
  await site.settle(purged, queued)
  // The nodes are still busy with the last step.
  await until(() => site.cluster.nodes.every(({ machine }) => machine.blockedUntilMs === null))
  const rate = (1_000 * purged()) / (performance.now() - startMs)
  if (purged() < queued) site.calls.fail('the purge left messages of ended sessions')
  await sleep(1_000)
  return site.finish(rate, 'keys/s')
}

export const fleet: Case[] = [
  simulated('fleet/broadcasts', () => broadcasts(DEVICES, 2, 100)),
  simulated('fleet/firmware', () => broadcasts(20, 1, MIB)),
  simulated('fleet/slow-links', slowLinks),
  simulated('fleet/absent-devices', absentDevices),
  // A session remembers the retained version of a topic for 60 s, and for at most 4,096 topics.
  simulated('fleet/states-slow-reader', () => retainedStates(100, 800, 10)),
  simulated('fleet/states-many-topics', () => retainedStates(4_500, 4_500, 2_000)),
  simulated('fleet/gone-workers', goneWorkers),
  simulated('fleet/purge', purge),
]
