import type { Command } from 'commander'
import { addOutputOption } from './client-options.ts'
import { command, type ExitSlot, OPERATIONS, PLAYGROUND, withExamples, whole } from './command.ts'
import { endWhenReaderLeaves } from './output/standard-output.ts'
import { upgradeCommand } from './program-upgrade.ts'

const say = (text: string): void => void process.stdout.write(text)
const NODE = 'node name (n1, n2, …), broker name (b1, b2, …) or "leader"'

/** @returns the group, whose further commands are listed as operations */
export function addClusterCommands(root: Command, slot: ExitSlot): Command {
  const cluster = command(
    'cluster',
    'Start, break and stop a cluster on this machine; the subcommands upgrade, accept-size and recover work on any cluster',
  ).commandsGroup(PLAYGROUND)
  withExamples(
    cluster,
    'cluster up --detach',
    'cluster status',
    'cluster kill leader',
    'cluster start n2',
    'cluster down',
  )
  root.addCommand(cluster)
  const withData = (one: Command) =>
    one.option('--data <dir>', 'cluster directory (default: BASE_KV_DATA, else .base-kv)')
  const folder = async (flags: { data?: string }) =>
    (await import('./cluster/cluster-folder.ts')).clusterFolder(flags.data)
  const control = () => import('./cluster/control.ts')

  const up = withData(command('up', 'Start a local cluster, or its stopped and paused nodes and brokers'))
    .option('--nodes <n>', 'number of nodes (default: as in the last run, or 3)')
    .option(
      '--base-port <port>',
      'node i uses port+i for gRPC and port+390+i for HTTP (default: as in the last run, or 7700)',
    )
    .option('--mqtt', 'add an MQTT broker for each node, even if the cluster is already running')
    .option('--no-mqtt', 'do not restart the brokers of the last run')
    .option(
      '--mqtt-port <port>',
      'port of the first broker; implies --mqtt (default: as in the last run, or 1883; with another --base-port, that port + 71)',
    )
    .option('--detach', 'run in the background; return when every node is ready')
    .option('--fresh', 'first delete all data and saved settings of the cluster, which must be stopped')
    .option('--ranges <n>', 'pre-split the keyspace into n equal ranges with evenly spread leaders')
    .action(async (flags) => {
      const { up } = await import('./cluster/up.ts')
      slot.exitCode = await up(
        {
          folder: await folder(flags),
          nodes: flags.nodes === undefined ? undefined : whole(flags.nodes, '--nodes', 1, 64),
          basePort: flags.basePort === undefined ? undefined : whole(flags.basePort, '--base-port', 1, 65_000),
          mqtt: flags.mqtt ?? (flags.mqttPort === undefined ? undefined : true),
          mqttPort: flags.mqttPort === undefined ? undefined : whole(flags.mqttPort, '--mqtt-port', 1, 65_000),
          detach: flags.detach === true,
          fresh: flags.fresh === true,
          ranges: flags.ranges === undefined ? 1 : whole(flags.ranges, '--ranges', 1, 10_000),
        },
        say,
      )
    })
  withExamples(
    up,
    'cluster up',
    'cluster up --detach --nodes 5',
    'cluster up --detach --mqtt',
    'cluster up --fresh --ranges 30',
    'cluster up --base-port 17700 --data /tmp/other --fresh',
  )

  const down = withData(command('down', 'Stop every broker and node, and keep the data')).action(async (flags) =>
    (await control()).down(await folder(flags), say),
  )
  withExamples(down, 'cluster down', 'cluster down --data /tmp/other')

  const status = withData(
    addOutputOption(
      command('status', 'Show which nodes and brokers are running, which nodes lead, and why any have stopped'),
    ),
  )
  status.action(async (flags) => {
    const { clusterStatus } = await import('./commands/cluster-status.ts')
    slot.exitCode = await clusterStatus(await folder(flags), flags)
  })
  withExamples(status, 'cluster status', 'cluster status -o json')

  const nodeCommand = (name: 'stop' | 'start' | 'pause' | 'resume', about: string, argument: string) => {
    const one = withData(command(name, about))
      .argument('<node...>', argument)
      .action(async (nodes: string[], flags) => (await control()).onNodes(name, await folder(flags), nodes, say))
    return withExamples(one, name === 'start' || name === 'resume' ? `cluster ${name} n2` : `cluster ${name} leader`)
  }
  const kill = withData(command('kill', 'Kill nodes or brokers (SIGKILL); they are not restarted'))
    .argument('<node...>', NODE)
    .action(async (nodes: string[], flags) => (await control()).kill(await folder(flags), nodes, say))
  withExamples(kill, 'cluster kill leader', 'cluster kill n1 n2')

  const wipe = withData(command('wipe', 'Delete the data of a stopped node'))
    .argument('<node>', 'node name')
    .option('--force', 'wipe even if a range would lose its quorum')
    .action(async (node: string, flags) =>
      (await control()).wipe(await folder(flags), node, { force: flags.force === true, say }),
    )
  withExamples(wipe, 'cluster wipe n2')

  const logs = withData(command('logs', 'Show the log of a node or broker'))
    .argument('<node>', NODE)
    .option('-n, --lines <n>', 'number of recent lines to show', '50')
    .option('-f, --follow', 'keep printing new lines')
    .option('--json', 'print raw JSON lines')
    .action(async (target: string, flags) => {
      const { logs } = await import('./cluster/logs.ts')
      const lines = whole(flags.lines, '--lines', 0, 1_000_000)
      const { follow = false, json = false } = flags
      endWhenReaderLeaves()
      await logs({ folder: await folder(flags), target, lines, follow, json }, say)
    })
  withExamples(logs, 'cluster logs n1', 'cluster logs n1 --follow', 'cluster logs n1 -n 1000 --json')

  const add = withData(
    command('add', 'Add a node to the local cluster; if the cluster has brokers, the node gets one too'),
  )
    .argument('[node]', 'node name; must be the next in sequence, such as n4')
    .action(async (node: string | undefined, flags) => (await control()).add(await folder(flags), node, say))
  withExamples(add, 'cluster add', 'cluster add n4')

  const remove = withData(
    command('remove', "Move a node's replicas elsewhere, then remove it and its broker permanently"),
  )
    .argument('<node>', 'node or broker name')
    .action(async (node: string, flags) => {
      const { remove } = await import('./cluster/remove.ts')
      await remove(await folder(flags), node, say)
    })
  withExamples(remove, 'cluster remove n4')

  for (const one of [
    up,
    down,
    status,
    kill,
    nodeCommand('stop', 'Stop a node or broker gracefully (SIGTERM); a node transfers its leaderships', NODE),
    nodeCommand('start', 'Restart a stopped broker, or a node with its existing data', 'node or broker name'),
    nodeCommand('pause', 'Pause a node or broker (SIGSTOP), which is the nearest to a network partition', NODE),
    nodeCommand(
      'resume',
      'Resume a paused node or broker (SIGCONT)',
      'node or broker name, or "leader" after `cluster pause leader`',
    ),
    wipe,
    logs,
    add,
    remove,
  ]) {
    cluster.addCommand(one)
  }
  return cluster.commandsGroup(OPERATIONS).addCommand(upgradeCommand(slot))
}
