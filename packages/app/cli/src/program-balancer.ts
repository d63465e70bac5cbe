import type { Command } from 'commander'
import { bestConnectedFirst } from './ask-endpoint.ts'
import { addClientOptions } from './client-options.ts'
import { command, withExamples } from './command.ts'

const BALANCER = 'a short name such as replica-count, or a class name; `balancer list` shows them'

export function addBalancerCommands(root: Command): void {
  const load = () => import('./commands/balancer.ts')
  const balancer = command('balancer', 'Inspect and control the balancers')
  withExamples(
    balancer,
    'balancer list',
    'balancer disable range-split',
    'balancer rules set replica-count votersPerRange=5',
  )
  // Once for each command, so that all its calls go to the same node.
  balancer.hook('preAction', async (_group, action) => {
    action.setOptionValue('endpoints', (await bestConnectedFirst(action.opts())).endpoints)
  })
  const rules = command('rules', 'Manage run-time overrides of balancer rules')
  withExamples(rules, 'balancer rules set replica-count votersPerRange=5', 'balancer rules unset replica-count')

  const add = (to: Command, one: Command, ...examples: string[]) =>
    to.addCommand(addClientOptions(withExamples(one, ...examples)))

  add(
    balancer,
    command('list', 'List balancers with their status and rules').action(async (flags) => (await load()).list(flags)),
    'balancer list',
    'balancer list -o json',
  )
  add(
    balancer,
    command('state', 'Show the state of one or all balancers on each store')
      .argument('[balancer]', BALANCER)
      .action(async (name, flags) => (await load()).state(name, flags)),
    'balancer state',
    'balancer state replica-count',
  )
  for (const [word, about] of [
    ['enable', 'Enable a balancer on every store'],
    ['disable', 'Disable a balancer on every store; commands in progress still finish'],
  ] as const) {
    const one = command(word, about).argument('<balancer>', BALANCER)
    add(
      balancer,
      one.action(async (name, flags) => (await load()).turn(word, name, flags)),
      `balancer ${word} range-split`,
    )
  }
  add(
    rules,
    command('get', 'Show rule overrides; exit code 3 if there are none')
      .argument('<balancer>', BALANCER)
      .action(async (name, flags) => (await load()).rulesGet(name, flags)),
    'balancer rules get replica-count',
  )
  add(
    rules,
    command('set', 'Override balancer rules at run time; other rules are unchanged')
      .argument('<balancer>', BALANCER)
      .argument(
        '<rule=value...>',
        'for example votersPerRange=5, maxSizePerRange=64MiB or coldForMs=10m, or one JSON object',
      )
      .action(async (name, given, flags) => (await load()).rulesSet(name, given, flags)),
    'balancer rules set replica-count votersPerRange=5 learnersPerRange=0',
    'balancer rules set range-leader preferredZones=east,west',
  )
  add(
    rules,
    command('unset', 'Remove the named overrides, or all if none is named')
      .argument('<balancer>', BALANCER)
      .argument('[rule...]', 'for example votersPerRange')
      .action(async (name, given, flags) => (await load()).rulesUnset(name, given, flags)),
    'balancer rules unset replica-count votersPerRange',
    'balancer rules unset replica-count',
  )
  balancer.addCommand(rules)
  add(
    balancer,
    command('plan', 'Show what each balancer would do now, and why').action(async (flags) =>
      (await load()).plan(flags),
    ),
    'balancer plan',
    'balancer plan -o json',
  )
  add(
    balancer,
    command('log', 'Show recent balancer decisions from all nodes; on a terminal, idle ones need -o wide').action(
      async (flags) => (await load()).log(flags),
    ),
    'balancer log',
    'balancer log -o json',
  )
  addExplainCommands(balancer)
  addPinCommands(balancer)
  root.addCommand(balancer)
}

const repeatable = (value: string, earlier: readonly string[] = []): string[] => [...earlier, value]

function addExplainCommands(balancer: Command): void {
  const load = () => import('./commands/balancer-explain.ts')
  const why = command('why', 'Explain, for each range and balancer, what it will do or what blocks it')
    .option('--range <id>', 'only this range, by its short or full ID')
    .action(async (flags) => (await load()).why(flags))
  balancer.addCommand(addClientOptions(withExamples(why, 'balancer why', 'balancer why -o json')))

  const whatIf = command('what-if', 'Simulate the balancers after a failure or change; changes nothing')
    .option('--lose-node <name>', 'a node is lost permanently (repeatable)', repeatable)
    .option('--lose-machine <name>', 'all nodes of a machine are lost permanently (repeatable)', repeatable)
    .option('--lose-zone <zone>', 'all nodes of a zone are lost permanently (repeatable)', repeatable)
    .option('--add-nodes <n>', 'this many empty nodes join, each in the smallest zone')
    .option(
      '--add-node <place>',
      'an empty node joins there: zone=NAME,machine=NAME,count=N, each optional (repeatable)',
      repeatable,
    )
    .option('--rule <[balancer.]rule=value>', 'a rule has this value (repeatable)', repeatable)
    .option('--enable <balancer>', 'a built-in balancer is enabled (repeatable)', repeatable)
    .option('--disable <balancer>', 'a balancer is disabled (repeatable)', repeatable)
    .action(async (flags) => (await load()).whatIf(flags))
  withExamples(
    whatIf,
    'balancer what-if --lose-node n2',
    'balancer what-if --add-nodes 2 --rule votersPerRange=5',
    'balancer what-if --add-node zone=east --add-node zone=west,machine=m4,count=2',
  )
  balancer.addCommand(addClientOptions(whatIf, { timeout: '30s' }))
}

function addPinCommands(balancer: Command): void {
  const load = () => import('./commands/balancer-pins.ts')
  const selecting = (one: Command) => one.option('--range <id>', 'short or full range ID').option('--all', 'all ranges')
  const pins = command('pins', 'List the splits and leaders that balancers must not change').action(async (flags) =>
    (await load()).pins(flags),
  )
  const pin = selecting(command('pin', 'Pin the current start key or leader of a range, or renew the pin'))
    .requiredOption('--kind <kind>', 'split or leader')
    .option('--for <time>', 'a time such as 12h or 7d, or forever (default: 30d for a split, 24h for a leader)')
    .action(async (flags) => (await load()).pin(flags))
  const unpin = selecting(command('unpin', 'Remove pins, so that balancers may merge a range or move its leader'))
    .option('--kind <kind>', 'split or leader (default: both)')
    .action(async (flags) => (await load()).unpin(flags))
  balancer.addCommand(addClientOptions(withExamples(pins, 'balancer pins')))
  balancer.addCommand(addClientOptions(withExamples(pin, 'balancer pin --all --kind split --for forever')))
  balancer.addCommand(addClientOptions(withExamples(unpin, 'balancer unpin --all --kind leader')))
}
