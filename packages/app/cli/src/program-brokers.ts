import type { Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, withExamples } from './command.ts'
import { mqttCommand } from './program-mqtt.ts'

const load = () => import('./commands/brokers.ts')

/** The MQTT broker, and the state that brokers keep in the cluster. */
export function addBrokerCommands(root: Command): void {
  const mqtt = mqttCommand()
    .commandsGroup('Clients:')
    .addCommand(clientCommand())
    .commandsGroup('Stored in the cluster:')
    .addCommand(sessionCommand())
    .addCommand(subscriptionCommand())
    .addCommand(retainedCommand())
  root.addCommand(mqtt)
}

function leaf(one: Command, ...examples: string[]): Command {
  one.option('--tenant <name>', 'tenant (namespace) used by the brokers', 'mqtt')
  return addClientOptions(withExamples(one, ...examples), { withService: false })
}

function clientCommand(): Command {
  const clients = () => import('./commands/mqtt-clients.ts')
  const list = command('list', 'List the connected clients of all brokers, sorted by client ID')
    .option('--limit <n>', 'maximum number of clients')
    .option('--after <client>', 'start after this client ID')
    .action(async (flags) => (await clients()).clientList(flags))
  const show = command('show', "Show a client's connection, subscriptions and queue; exit code 3 if not found")
    .argument('<client>', 'MQTT client ID')
    .action(async (client: string, flags) => (await clients()).clientShow(client, flags))
  const disconnect = command('disconnect', "Close a client's connection; exit code 3 if it is not connected")
    .argument('<client>', 'MQTT client ID')
    .action(async (client: string, flags) => (await clients()).clientDisconnect(client, flags))
  return withExamples(
    command('client', 'List, inspect and disconnect the clients of all brokers'),
    'mqtt client list',
    'mqtt client show phone',
  )
    .addCommand(leaf(list, 'mqtt client list', 'mqtt client list --limit 100 --after phone'))
    .addCommand(leaf(show, 'mqtt client show phone'))
    .addCommand(leaf(disconnect, 'mqtt client disconnect phone'))
}

function subscriptionCommand(): Command {
  const example = 'mqtt subscription match home/lamp'
  const match = command('match', 'List subscriptions whose filters match a topic')
    .argument('<topic>')
    .action(async (topic: string, flags) => (await load()).subMatch(topic, flags))
  return withExamples(command('subscription', 'Inspect subscriptions'), example).addCommand(
    leaf(match, example, `${example} -o json`),
  )
}

function sessionCommand(): Command {
  const list = command('list', 'List sessions with their last activity and queue lengths').action(async (flags) =>
    (await load()).inboxList(flags),
  )
  const show = command('show', 'Show a session and its subscriptions; exit code 3 if not found')
    .argument('<client>', 'MQTT client ID')
    .action(async (client: string, flags) => (await load()).inboxShow(client, flags))
  const del = command('del', 'Delete a session, and give its shared jobs to other members; exit code 3 if not found')
    .argument('<client>', 'MQTT client ID')
    .action(async (client: string, flags) => (await load()).inboxDel(client, flags))
  const group = command('session', 'Inspect and delete persistent sessions')
  return withExamples(group, 'mqtt session list', 'mqtt session show phone')
    .addCommand(leaf(list, 'mqtt session list'))
    .addCommand(leaf(show, 'mqtt session show phone'))
    .addCommand(leaf(del, 'mqtt session del phone'))
}

function retainedCommand(): Command {
  const list = command('list', 'List topics that have a retained message')
    .argument('[filter]', 'topic filter; # matches every topic that does not start with $', '#')
    .action(async (filter: string, flags) => (await load()).retainList(filter, flags))
  const get = command('get', 'Print the retained payload of a topic; exit code 3 if not found')
    .argument('<topic>')
    .action(async (topic: string, flags) => (await load()).retainGet(topic, flags))
  const del = command('del', 'Delete the retained message of a topic; exit code 3 if not found')
    .argument('<topic>')
    .action(async (topic: string, flags) => (await load()).retainDel(topic, flags))
  const group = command('retained', 'Inspect and delete retained messages')
  return withExamples(group, "mqtt retained list 'home/#'", 'mqtt retained get home/temperature')
    .addCommand(leaf(list, 'mqtt retained list', "mqtt retained list 'home/+/temperature'"))
    .addCommand(leaf(get, 'mqtt retained get home/temperature'))
    .addCommand(leaf(del, 'mqtt retained del home/temperature'))
}
