/** The command line. */
import { parseArgs } from 'node:util'
import { KvError, overriddenOptions } from '@base-kv/base'
import { faultsInWords, type ProfileName, profiles } from './schedule.ts'

export interface ChaosOptions {
  readonly seconds: number
  readonly seed: number
  readonly profile: ProfileName
}

const SECONDS_MAX = 86_400
const SEED_MAX = 1_000_000_000

export const help = `Usage: npm run chaos -- [options]        (or: base-kv chaos [options])

Injects faults into a temporary cluster while client processes read and write. Then checks that the history is
linearizable, that transfers keep their sum, that a watch agrees with a scan, that lock tokens rise,
that the cluster recovers without an operator, and that all replicas match.

The profile "compaction" has a different workload. It overwrites and deletes large values on nodes with small buffers,
during backups, scans, replica moves and consistency checks. It compares reads, backups and every replica with a model
of the acknowledged writes, and needs about 60 seconds to be conclusive. The profile "corruption" runs that workload
while it flips bits in the nodes' tables. Every bit must be found, and none may reach a backup or another replica.

  --seconds N      duration of fault injection (default 60); longer if the machine starves the nodes
  --seed N         seed of the fault schedule (default 1)
  --profile NAME   fault mix (default mixed; all adds network, clock and, as root, disk faults)
  --list           list profiles and faults
  -h, --help       show this help

Examples
  npm run chaos -- --seconds 60 --seed 1
  npm run chaos -- --profile kills --seconds 20
  npm run chaos -- --profile compaction --seconds 180
  sudo npm run chaos -- --profile all --seconds 600
  npm run chaos -- --list

The last line is \`verdict: PASS …\`, \`verdict: FAIL (…)\` for a violated guarantee, or \`verdict: FAIL (inconclusive: …)\` for a
run that proved too little. A failed run keeps its logs and data. The profile "all" skips faults that this machine does not support.
Exit codes: 0 PASS, 1 FAIL, 2 usage error, 78 unsupported profile, 130 interrupted.`

export const list = (): string =>
  [
    ...Object.entries(profiles).map(([name, kinds]) => `${name.padEnd(12)}${kinds.join(', ')}`),
    '',
    ...faultsInWords.map(([kind, words]) => `${kind.padEnd(21)}${words}`),
  ].join('\n')

/**
 * @returns 'help' or 'list' when that was asked for
 * @throws KvError BadRequest
 */
export function parseOptions(args: readonly string[]): ChaosOptions | 'help' | 'list' {
  const { values, tokens } = parse(args)
  for (const warning of overriddenOptions(tokens, values)) console.error(warning)
  if (values.help) return 'help'
  if (values.list) return 'list'
  return {
    seconds: wholeNumber('--seconds', values.seconds ?? '60', 5, SECONDS_MAX),
    seed: wholeNumber('--seed', values.seed ?? '1', 0, SEED_MAX),
    profile: profileOf(values.profile ?? 'mixed'),
  }
}

function parse(args: readonly string[]) {
  try {
    return parseArgs({
      args: [...args],
      tokens: true,
      options: {
        seconds: { type: 'string' },
        seed: { type: 'string' },
        profile: { type: 'string' },
        list: { type: 'boolean' },
        help: { type: 'boolean', short: 'h' },
      },
    })
  } catch (cause) {
    throw usage((cause as Error).message.split('\n')[0]?.replace(/\.$/, '') ?? 'wrong options', cause)
  }
}

function profileOf(name: string): ProfileName {
  if (Object.hasOwn(profiles, name)) return name as ProfileName
  throw usage(`--profile is "${name}"; allowed: ${Object.keys(profiles).join(', ')}`)
}

function wholeNumber(flag: string, text: string, min: number, max: number): number {
  const value = Number(text)
  if (/^\d+$/.test(text) && value >= min && value <= max) return value
  throw usage(`${flag} is "${text}"; allowed: ${min} to ${max}`)
}

function usage(message: string, cause?: unknown): KvError {
  return new KvError('BadRequest', message, { hint: 'npm run chaos -- --help', cause })
}
