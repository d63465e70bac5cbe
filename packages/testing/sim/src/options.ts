/** The options of `npm run sim`. */
import { parseArgs } from 'node:util'
import { overriddenOptions } from '@base-kv/base'

export const usage = `Runs base-kv on a simulated clock, network and disk. The same seed always produces the same run.

  npm run sim                               Raft core, seeds 1..200
  npm run sim -- --seeds 5000 --from 1000   other seeds
  npm run sim -- --seeds 1 --from 42 --trace
                                            one run, printing every event
  npm run sim -- --seeds 500 --json         print totals as JSON
  npm run sim -- --stores --seeds 100       stores, with clients, splits, merges and replica changes
  npm run sim -- --liveness                 Raft core, with crashes that lose unflushed membership changes
  npm run sim -- --stores --liveness        the same for stores, with splits and merges
  npm run sim -- --nodes --seeds 20         complete nodes, with faults that stay and an operator who follows the tools
  npm run sim -- --planned --seeds 20       complete nodes, with only planned changes; no call may fail
  npm run sim -- --brokers --seeds 20       MQTT services, checked against reference models
  npm run sim -- --data --seeds 20          transactions, watch, TTLs and locks under faults
  npm run sim -- --data-scenarios           the same features in scripted corner cases, one per seed
  npm run sim -- --hours 100                complete nodes, for this much simulated time
  npm run sim -- --mutants                  inject known bugs and show which checker detects each
  npm run sim -- --mutants --search         find the first detecting seed, starting at --from
  npm run sim -- --mutants --record         also save those seeds
  npm run sim -- --mutant ID --seeds 2000   search for one mutant

  npm run sim -- --gossip [NAME]            membership and CRDT scenarios (slow)
  npm run sim -- --gossip --quick           shorter scenarios, as run by the tests
  npm run sim -- --gossip --mutants         inject known gossip bugs

  npm run sim -- --balance --seeds 2000     balancers, while stores join, fail, flap and stall
  npm run sim -- --workloads [NAME]         balancers on and off, under steady and changing load; one seed by default

Options: --gossip, --quick, --balance, --workloads, --stores, --liveness, --nodes, --planned, --brokers,
--data, --data-scenarios, --hours H, --seeds N (default 200; 2000 with mutants),
--from S (default 1), --trace, --json, --mutants, --search, --record, --mutant ID,
--episode NAME (ends every run of --nodes), --help`

export class UsageError extends Error {}

export interface SimOptions {
  readonly stores: boolean
  readonly liveness: boolean
  readonly nodes: boolean
  readonly planned: boolean
  readonly brokers: boolean
  readonly data: 'data' | 'data-scenarios' | null
  readonly hours: number
  readonly seeds: number
  readonly from: number
  readonly trace: boolean
  readonly json: boolean
  readonly mutants: boolean
  readonly search: boolean
  readonly record: boolean
  readonly mutant: string | undefined
  readonly episode?: string | undefined
  readonly balance: boolean
  readonly workloads: boolean
  readonly gossip: boolean
  readonly quick: boolean
  /** Names of gossip scenarios or workloads; empty for all. */
  readonly names: readonly string[]
  readonly help: boolean
}

export function readOptions(): SimOptions {
  let values
  let names
  let tokens
  try {
    ;({
      values,
      tokens,
      positionals: names,
    } = parseArgs({
      allowPositionals: true,
      tokens: true,
      options: {
        stores: { type: 'boolean' },
        liveness: { type: 'boolean' },
        nodes: { type: 'boolean' },
        planned: { type: 'boolean' },
        brokers: { type: 'boolean' },
        data: { type: 'boolean' },
        'data-scenarios': { type: 'boolean' },
        hours: { type: 'string' },
        seeds: { type: 'string' },
        from: { type: 'string' },
        trace: { type: 'boolean' },
        json: { type: 'boolean' },
        mutants: { type: 'boolean' },
        search: { type: 'boolean' },
        record: { type: 'boolean' },
        mutant: { type: 'string' },
        episode: { type: 'string' },
        balance: { type: 'boolean' },
        workloads: { type: 'boolean' },
        gossip: { type: 'boolean' },
        quick: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    }))
    if (names.length > 0 && !values.gossip && !values.workloads) throw new UsageError(`unknown option '${names[0]}'`)
  } catch (thrown) {
    throw new UsageError(thrown instanceof Error ? thrown.message.split(/\.\s/)[0] : String(thrown))
  }
  for (const warning of overriddenOptions(tokens, values)) console.error(warning)
  requireOneMode(values)
  const from = wholeNumber('--from', values.from ?? '1', 0)
  return {
    from,
    seeds: wholeNumber(
      '--seeds',
      values.seeds ??
        (values.hours
          ? '4294967295'
          : values.trace || values.workloads
            ? '1'
            : values.mutants || values.mutant
              ? '2000'
              : '200'),
      1,
    ),
    stores: values.stores ?? false,
    liveness: values.liveness ?? false,
    nodes: values.nodes ?? values.hours !== undefined,
    planned: values.planned ?? false,
    brokers: values.brokers ?? false,
    data: values['data-scenarios'] ? 'data-scenarios' : values.data ? 'data' : null,
    hours: values.hours === undefined ? Infinity : wholeNumber('--hours', values.hours, 1),
    trace: values.trace ?? false,
    json: values.json ?? false,
    mutants: values.mutants ?? false,
    search: values.search ?? false,
    record: values.record ?? false,
    mutant: values.mutant,
    episode: values.episode,
    balance: values.balance ?? false,
    workloads: values.workloads ?? false,
    gossip: values.gossip ?? false,
    quick: values.quick ?? false,
    names,
    help: values.help ?? false,
  }
}

/** The flags that choose what is simulated. Those of one row may be given together. */
const MODES: readonly (readonly string[])[] = [
  ['stores', 'liveness'],
  ['nodes', 'hours', 'brokers'],
  ['nodes', 'hours', 'data', 'data-scenarios'],
  ['planned'],
  ['gossip'],
  ['balance'],
  ['workloads'],
]

function requireOneMode(values: object): void {
  const given = Object.keys(values).filter((flag) => MODES.flat().includes(flag))
  if (MODES.some((flags) => given.every((flag) => flags.includes(flag)))) return
  throw new UsageError(`--${given.join(' and --')} choose different simulations, so run them one at a time`)
}

function wholeNumber(name: string, text: string, min: number): number {
  const value = Number(text)
  if (!/^\d+$/.test(text) || value < min || value > 0xffff_ffff) {
    throw new UsageError(`${name} must be an integer from ${min} to 4294967295, not '${text}'`)
  }
  return value
}

/** Runs a command and sets the exit code: 0 for success, 1 for a violation or a surviving mutant, 2 for a usage error. */
export async function endWith(run: () => Promise<number>): Promise<void> {
  try {
    process.exitCode = await run()
  } catch (thrown) {
    if (!(thrown instanceof UsageError)) throw thrown
    console.error(`error: ${thrown.message}; see --help`)
    process.exitCode = 2
  }
}
