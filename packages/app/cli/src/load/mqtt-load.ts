/** load --mqtt: generates MQTT traffic, and shows how the balancers split the three MQTT services. */
import { KvError, toKvError } from '@base-kv/base'
import { whole } from '../command.ts'
import { isTable, parseFormat, print } from '../output/print.ts'
import { DEFAULT_PREFIX, type LoadFlags, parseLoadFlags, parseShare } from './load-flags.ts'
import { probeBrokers } from './mqtt-client.ts'
import { type MqttFlags, mqttSettings } from './mqtt-settings.ts'
import { MqttTraffic } from './mqtt-traffic.ts'
import { interruptible, type Report, runAndReport, storeLoad } from './report.ts'
import { Workload } from './workload.ts'

const DEFAULT_RATE = 300
const TOPICS_MAX = 1_000_000
const PREFIX_BYTES_MAX = 200
const SERVICES = ['dist.worker', 'inbox.store', 'retain.store']

type Flags = LoadFlags & MqttFlags & Record<'subscribers' | 'filters' | 'publishers' | 'retain', string>

/** @returns the exit code */
export async function loadMqtt(flags: Flags): Promise<number> {
  const format = parseFormat(flags.output)
  const clients = parseClients(flags)
  const topics = clients.subscribers * clients.filters
  const retainShare = parseShare(flags.retain, '--retain')
  const options = parseLoadFlags(flags, topics, DEFAULT_RATE)
  const prefix = topicPrefix(options.prefix)
  const settings = await mqttSettings(flags)
  const { live, down } = await probeBrokers(settings, `${prefix}probe`)
  if (down.length > 0 && (flags.mqtt !== true || isTable(format)))
    process.stderr.write(`starting without ${down.map(({ name }) => name).join(', ')}: not available\n`)
  const traffic = new MqttTraffic(
    { ...options, ...clients, prefix, liveBrokers: live.length },
    { ...settings, brokers: [...live, ...down] },
  )

  if (flags.clean) {
    traffic.adoptEarlierRuns()
    await traffic.cleanUp()
    const { subscribers: sessions } = clients
    await print(format, {
      json: { sessions, topics },
      table: () => `cleared ${sessions} sessions and ${topics} topics\n`,
      raw: () => `${sessions}\t${topics}\n`,
    })
    return 0
  }

  const workload = new Workload(options, (elapsedMs) =>
    traffic.publish(options.pickKey(elapsedMs, true), Math.random() < retainShare),
  )
  return interruptible(['SIGINT', 'SIGTERM'], async (signal) => {
    const report: Report = {
      format,
      counts: () => traffic.counts,
      progressHeader: ['RECONNECTS', 'RANGES'],
      async progress() {
        const ranges = async (service: string) =>
          `${service}=${(await storeLoad({ ...flags, service }))?.ranges.length ?? '?'}`
        return [traffic.counts.reconnects, (await Promise.all(SERVICES.map(ranges))).join(' ')]
      },
      finish: () => traffic.drain(signal),
    }
    const [run] = await Promise.allSettled([traffic.start(signal).then(() => runAndReport(workload, report, signal))])
    await traffic.cleanUp().catch((thrown: unknown) => {
      const { code, message } = toKvError(run.status === 'rejected' ? run.reason : thrown)
      throw new KvError(code, `${message}; sessions and retained messages of this run may remain`, {
        hint: 'to delete them, repeat the command with --clean',
      })
    })
    if (run.status === 'rejected') throw run.reason
    return run.value
  })
}

function parseClients(flags: Flags): Record<'subscribers' | 'filters' | 'publishers', number> {
  const subscribers = whole(flags.subscribers, '--subscribers', 1, 10_000)
  const filters = whole(flags.filters, '--filters', 1, 1_000)
  if (subscribers * filters > TOPICS_MAX) {
    throw new KvError('BadRequest', `--subscribers times --filters exceeds ${TOPICS_MAX}`, {
      hint: 'lower one of them',
    })
  }
  return { subscribers, filters, publishers: whole(flags.publishers, '--publishers', 1, 10_000) }
}

/** MQTT cannot tell whether a prefix is in use, so every name contains the default prefix. */
function topicPrefix(given: string): string {
  if (/[+#\p{Cc}]|^\$/u.test(given) || Buffer.byteLength(given) > PREFIX_BYTES_MAX) {
    throw new KvError('BadRequest', 'the prefix cannot start a topic', {
      hint: `use at most ${PREFIX_BYTES_MAX} bytes, without +, #, control characters or a leading $`,
    })
  }
  if (given.endsWith(DEFAULT_PREFIX)) return given
  return given + (given.endsWith('/') ? '' : '/') + DEFAULT_PREFIX
}
