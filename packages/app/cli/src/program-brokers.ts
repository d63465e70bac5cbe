import type { Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, withExamples } from './command.ts'
import { mqttCommand } from './program-mqtt.ts'

/** The MQTT broker, and the state that brokers keep in the cluster. */
export function addBrokerCommands(root: Command): void {
  root.addCommand(mqttCommand())
  const load = () => import('./commands/brokers.ts')
  const group = (name: string, about: string, ...examples: string[]): Command => {
    const made = withExamples(command(name, about), ...examples)
    root.addCommand(made)
    return made
  }
  const add = (to: Command, one: Command, ...examples: string[]) => {
    one.option('--tenant <name>', 'tenant (namespace) used by the brokers', 'mqtt')
    to.addCommand(addClientOptions(withExamples(one, ...examples), { withStore: false }))
  }

  add(
    group('sub', 'Inspect MQTT subscriptions', 'sub match home/lamp'),
    command('match', 'List subscriptions whose filters match a topic')
      .argument('<topic>')
      .action(async (topic: string, flags) => (await load()).subMatch(topic, flags)),
    'sub match home/lamp',
    'sub match home/lamp -o json',
  )
  const inbox = group('inbox', 'Inspect and delete persistent MQTT sessions', 'inbox list', 'inbox show phone')
  add(
    inbox,
    command('list', 'List sessions with their last activity and queue lengths').action(async (flags) =>
      (await load()).inboxList(flags),
    ),
    'inbox list',
  )
  add(
    inbox,
    command('show', 'Show a session and its subscriptions; exit code 3 if not found')
      .argument('<client>', 'MQTT client ID')
      .action(async (client: string, flags) => (await load()).inboxShow(client, flags)),
    'inbox show phone',
  )
  add(
    inbox,
    command('del', 'Delete a session with its subscriptions, queue and will; exit code 3 if not found')
      .argument('<client>', 'MQTT client ID')
      .action(async (client: string, flags) => (await load()).inboxDel(client, flags)),
    'inbox del phone',
  )
  const retain = group(
    'retain',
    'Inspect and delete retained MQTT messages',
    "retain list 'home/#'",
    'retain get home/temperature',
  )
  add(
    retain,
    command('list', 'List topics that have a retained message')
      .argument('[filter]', 'topic filter; # matches every topic that does not start with $', '#')
      .action(async (filter: string, flags) => (await load()).retainList(filter, flags)),
    'retain list',
    "retain list 'home/+/temperature'",
  )
  add(
    retain,
    command('get', 'Print the retained payload of a topic; exit code 3 if not found')
      .argument('<topic>')
      .action(async (topic: string, flags) => (await load()).retainGet(topic, flags)),
    'retain get home/temperature',
  )
  add(
    retain,
    command('del', 'Delete the retained message of a topic; exit code 3 if not found')
      .argument('<topic>')
      .action(async (topic: string, flags) => (await load()).retainDel(topic, flags)),
    'retain del home/temperature',
  )
}
