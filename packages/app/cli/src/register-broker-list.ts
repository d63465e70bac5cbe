import type { Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, withExamples } from './command.ts'

/** Adds `list` and `forget` to the `mqtt` group. */
export function registerBrokerList(mqtt: Command): void {
  const load = () => import('./commands/mqtt-brokers.ts')
  const list = command('list', 'List the brokers, and count sessions and retained topics').action(async (flags) =>
    (await load()).mqttList(flags),
  )
  const forget = command('forget', 'Remove a dead broker from the list, which clears its warning')
    .argument('<id>', 'broker ID')
    .option('--tenant <name>', 'tenant of the broker', 'mqtt')
    .action(async (id: string, flags) => (await load()).mqttForget(id, flags))
  for (const one of [withExamples(list, 'mqtt list', 'mqtt list -o json'), withExamples(forget, 'mqtt forget b2')])
    mqtt.addCommand(addClientOptions(one, { withService: false }))
}
