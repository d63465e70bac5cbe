import type { Command } from 'commander'
import { command, withExamples } from './command.ts'
import { registerBrokerList } from './register-broker-list.ts'

/** The flags of `mqtt start`, each with the setting that it overrides. */
const START_FLAGS = [
  ['--id <id>', 'mqtt.id', 'broker ID, unique in the cluster; default: host name and port'],
  ['--tcp <address>', 'mqtt.tcp.bind', 'listen for MQTT; default without other listeners: 127.0.0.1:1883'],
  ['--tls <address>', 'mqtt.tls.bind', 'listen for MQTT over TLS'],
  ['--ws <address>', 'mqtt.ws.bind', 'listen for MQTT over WebSocket'],
  ['--wss <address>', 'mqtt.wss.bind', 'listen for MQTT over WebSocket with TLS'],
  ['--listener-cert <file>', 'mqtt.tls.cert', 'certificate of the TLS listeners'],
  ['--listener-key <file>', 'mqtt.tls.key', 'private key of the TLS listeners'],
  ['--users <file>', 'mqtt.usersFile', 'users and their topic permissions'],
  ['--admin <address>', 'mqtt.admin.bind', 'listen for health checks and metrics; default: first port + 390'],
  ['--tenant <name>', 'mqtt.tenant', 'namespace shared by the brokers; default: mqtt'],
  ['--endpoints <list>', 'endpoints', 'comma-separated gRPC addresses of nodes; default: the local cluster'],
  ['--tls-ca <file>', 'tls.ca', "the cluster's CA certificate; enables TLS to the nodes"],
  ['--tls-cert <file>', 'tls.cert', 'client certificate for the cluster'],
  ['--tls-key <file>', 'tls.key', 'client private key for the cluster'],
  ['--tls-passphrase-file <file>', 'tls.passphraseFile', 'file with the passphrase of the client private key'],
  ['--token-file <file>', 'tokenFile', 'file with a bearer token for the cluster'],
] as const

const repeated = (value: string, earlier: string[] = []): string[] => [...earlier, value]

export function mqttCommand(): Command {
  const start = command('start', 'Run an MQTT broker in the foreground; SIGTERM stops it gracefully').option(
    '--config <file>',
    'YAML configuration file; BASE_KV_* environment variables and flags override it',
  )
  const settings = START_FLAGS.map(([flags, key, about]) => {
    const option = start.createOption(flags, `${about} (${key})`)
    start.addOption(option)
    return [key, option.attributeName()] as const
  })
  start.action(async (flags) => {
    const overrides = Object.fromEntries(settings.map(([key, name]) => [key, flags[name]]))
    await (await import('./commands/mqtt-start.ts')).startBrokerCommand(flags.config, overrides)
  })
  withExamples(
    start,
    'mqtt start',
    'mqtt start --config broker.yaml',
    'mqtt start --tls :8883 --listener-cert b1.crt --listener-key b1.key --users users.yaml',
  )

  const users = () => import('./commands/mqtt-users.ts')
  const addExample = "mqtt add-user alice --users users.yaml --publish 'home/#' --subscribe 'home/#'"
  const add = command('add-user', 'Add or update a user in a users file; reads the password from standard input')
    .argument('<name>', 'MQTT user name')
    .requiredOption('--users <file>', 'users file; created if missing')
    .option('--publish <filter>', 'topics that the user may publish to; repeatable', repeated)
    .option('--subscribe <filter>', 'topics that the user may receive; repeatable', repeated)
    .option(
      '--client-id <id>',
      'reserve this client ID for the user; a final * matches any ending; repeatable',
      repeated,
    )
    .action(async (name: string, flags) => (await users()).addUser(name, flags))
  const remove = command('remove-user', 'Remove a user from a users file; exit code 3 if not found')
    .argument('<name>', 'MQTT user name')
    .requiredOption('--users <file>', 'users file; brokers reload it and disconnect the user')
    .action(async (name: string, flags) => (await users()).removeUser(name, flags))
  const hash = command('hash-password', 'Print the hash of a password from standard input, for a users file').action(
    async () => (await users()).printPasswordHash(),
  )
  const mqtt = command('mqtt', 'Run brokers, and manage users, sessions and retained messages')
  registerBrokerList(mqtt.commandsGroup('Brokers:').addCommand(start))
  return withExamples(mqtt, 'mqtt start', addExample)
    .commandsGroup('Users:')
    .addCommand(withExamples(add, addExample))
    .addCommand(withExamples(remove, 'mqtt remove-user alice --users users.yaml'))
    .addCommand(withExamples(hash, 'mqtt hash-password'))
}
