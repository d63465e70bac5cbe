import type { Command } from 'commander'
import { addClientOptions } from './client-options.ts'
import { command, type ExitSlot, withExamples } from './command.ts'

export function loadCommand(slot: ExitSlot): Command {
  const load = command('load', 'Run a rate-limited workload under its own key prefix, to watch balancing')
    .option('--pattern <name>', 'key distribution: uniform, zipfian, sequential or hotspot', 'uniform')
    .option('--rate <n>', 'operations per second', '3000')
    .option('--duration <time>', 'how long to run, at most one day', '60s')
    .option('--keys <n>', 'number of distinct keys', '100000')
    .option('--reads <percent>', 'share of operations that are reads', '50')
    .option('--value-size <bytes>', 'size of each value, such as 100 or 4KiB', '100')
    .option('--concurrency <n>', 'most operations in flight', '256')
    .option('--move-every <time>', 'how often the hot spot moves', '30s')
    .option('--prefix <text>', 'key prefix; refused if it holds other data', 'base-kv-load/')
    .option('--clean', 'delete the keys of earlier runs instead of running')
    .action(async (flags) => {
      slot.exitCode = await (await import('./commands/load.ts')).load(flags)
    })
  withExamples(load, 'load --pattern zipfian', 'load --pattern hotspot --duration 5m', 'load --clean')
  return addClientOptions(load, { withStore: false })
}
