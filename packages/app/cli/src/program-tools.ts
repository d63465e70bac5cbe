import { Argument, type Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples, whole } from './command.ts'
import type { Shell } from './completion/scripts.ts'
import { cloneRoot } from './installation.ts'
import { loadCommand } from './program-load.ts'

export function addPlaygroundTools(root: Command, slot: ExitSlot): void {
  root.addCommand(loadCommand(slot))

  const tour = command(
    'tour',
    'Demonstrate failover; kills the leader repeatedly under load, then verifies every write',
  )
    .option('--rounds <n>', 'number of times to kill the leader', '20')
    .option('--keys <n>', 'number of keys to write first', '1000')
    .action(async (flags) => {
      const { tour } = await import('./tour/tour.ts')
      const rounds = whole(flags.rounds, '--rounds', 1, 1_000)
      const keys = whole(flags.keys, '--keys', 1, 100_000)
      slot.exitCode = await tour({ rounds, keys }, (text) => void process.stdout.write(text))
    })
  root.addCommand(withExamples(tour, 'tour', 'tour --rounds 3'))
}

export function addToolCommands(root: Command, slot: ExitSlot): void {
  const version = command('version', 'Show the versions of the CLI, Node.js and reachable nodes').action(
    async (flags) => (await import('./commands/version.ts')).version(flags),
  )
  root.addCommand(addClientOptions(withExamples(version, 'version', 'version -o json'), { timeout: '500ms' }))

  const completion = command('completion', 'Print a shell completion script')
    .addArgument(new Argument('<shell>', 'the shell').choices(['bash', 'zsh', 'fish']))
    .action(async (shell: Shell) => {
      process.stdout.write((await import('./completion/scripts.ts')).completionScript(shell, root))
    })
  withExamples(
    completion,
    'completion bash > ~/.local/share/bash-completion/completions/base-kv',
    'completion zsh > "${fpath[1]}/_base-kv"',
    'completion fish > ~/.config/fish/completions/base-kv.fish',
  )
  root.addCommand(completion)

  const names = command('complete-names', 'Print the node or balancer names that complete a command line')
    .argument('<words...>', 'the command line, after --')
    .action(async (words: string[]) => {
      const found = await (await import('./completion/names.ts')).completeNames(root, words)
      process.stdout.write(found.map((name) => `${name}\n`).join(''))
    })
  root.addCommand(withExamples(names, 'complete-names -- node drain n'), { hidden: true })

  for (const [name, about, example] of [
    ['bench', 'Measure throughput and latency (as npm run bench)', 'bench --only ours'],
    ['chaos', 'Inject faults under load and check consistency (as npm run chaos)', 'chaos --seconds 60 --seed 1'],
    ['sim', 'Run the deterministic simulator (as npm run sim)', 'sim --seeds 100'],
  ] as const) {
    const one = command(name, about)
      .argument('[args...]', 'arguments for the script')
      .allowUnknownOption()
      .passThroughOptions()
      .action(async (args: string[]) => {
        slot.exitCode = await (await import('./commands/script.ts')).runScript(name, args)
      })
    // An installed package contains only the chaos runner.
    root.addCommand(withExamples(one, example), { hidden: cloneRoot === null && name !== 'chaos' })
  }
}
