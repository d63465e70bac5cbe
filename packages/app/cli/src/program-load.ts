import { type Command, Option } from 'commander'
import { KvError } from '@base-kv/base'
import { addClientOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples } from './command.ts'

export function loadCommand(slot: ExitSlot): Command {
  const load = command(
    'load',
    'Run a key-value or MQTT workload; it runs at a fixed rate, so that you can watch the balancers react',
  )
    .option('--pattern <name>', 'distribution of keys or topics: uniform, zipfian, sequential or hotspot', 'uniform')
    .option('--rate <n>', 'operations per second (default: 3000, or 300 with --mqtt)')
    .option('--duration <time>', 'how long to run, at most one day', '60s')
    .option('--keys <n>', 'number of distinct keys', '100000')
    .option('--reads <percent>', 'share of operations that are reads', '50')
    .option('--value-size <bytes>', 'size of each value or payload, such as 100 or 4KiB', '100')
    .option('--concurrency <n>', 'maximum number of operations in flight; lowered for large values', '256')
    .option('--move-every <time>', 'with --pattern hotspot: how often the hot spot moves', '30s')
    .option(
      '--prefix <text>',
      'prefix of the generated keys, which no other key may have (default: base-kv-load/). With --mqtt, topics start with PREFIX/base-kv-load/',
    )
    .option('--clean', 'only delete the data of earlier runs')
    .addOption(
      new Option(
        '--mqtt [brokers]',
        'publish to MQTT brokers: comma-separated host:port or mqtts://host:port (default: 127.0.0.1:1883 to 1885)',
      ).conflicts(['keys', 'reads']),
    )
  const mqttOptions = [
    new Option('--subscribers <n>', 'with --mqtt: clients with a persistent session').default('50'),
    new Option('--filters <n>', 'with --mqtt: filters per subscriber, each matching one topic').default('40'),
    new Option('--publishers <n>', 'with --mqtt: clients that publish at QoS 1').default('6'),
    new Option('--retain <percent>', 'with --mqtt: share of messages that are retained').default('50'),
    new Option('--mqtt-user <name>', 'user name at the brokers (default: BASE_KV_MQTT_USER)'),
    new Option(
      '--mqtt-password-file <file>',
      'file with the password (default: the password in BASE_KV_MQTT_PASSWORD)',
    ),
    new Option('--mqtt-ca <file>', "CA certificate of mqtts:// brokers (default: --tls-ca, else Node.js's CAs)"),
  ]
  for (const option of mqttOptions) load.addOption(option)
  load.action(async (flags) => {
    const stray = mqttOptions.find((option) => load.getOptionValueSource(option.attributeName()) === 'cli')
    if (stray && flags.mqtt === undefined)
      throw new KvError('BadRequest', `${stray.long} requires --mqtt`, { hint: `add --mqtt, or omit ${stray.long}` })
    slot.exitCode =
      flags.mqtt === undefined
        ? await (await import('./commands/load.ts')).load(flags)
        : await (await import('./load/mqtt-load.ts')).loadMqtt(flags)
  })
  withExamples(
    load,
    'load --pattern zipfian',
    'load --pattern hotspot --duration 5m',
    'load --clean',
    'load --mqtt --duration 5m',
    'load --mqtt mqtts://b1.example.com,mqtts://b2.example.com --mqtt-user load --mqtt-password-file password.txt',
  )
  return addClientOptions(load, { withService: false })
}
