/** Options that have no effect together with others. */
import type { Command } from 'commander'
import { KvError } from '@base-kv/base'
import { pathOf } from '../help.ts'
import { printWarning } from '../output/print-warning.ts'

interface Combination {
  readonly command: string
  readonly option: string
  /** Completes "OPTION has no effect …". */
  readonly condition: string
  holds(flags: Readonly<Record<string, unknown>>): boolean
  /** The two options ask for opposite things. Otherwise the result is still right, and a warning is enough. */
  readonly isContradiction?: boolean
}

const isRaw = (output: unknown): boolean => (output ?? process.env.BASE_KV_OUTPUT) === 'raw'

const COMBINATIONS: readonly Combination[] = [
  { command: 'get', option: '--metadata', condition: 'with --out', holds: ({ out }) => out !== undefined },
  { command: 'get', option: '--metadata', condition: 'on raw output', holds: ({ output }) => isRaw(output) },
  { command: 'scan', option: '--metadata', condition: 'with --count', holds: ({ count }) => count === true },
  { command: 'scan', option: '--metadata', condition: 'on raw output', holds: ({ output }) => isRaw(output) },
  { command: 'elect', option: '--ttl', condition: 'with --observe', holds: ({ observe }) => observe === true },
  {
    command: 'load',
    option: '--move-every',
    condition: 'without --pattern hotspot',
    holds: ({ pattern }) => pattern !== 'hotspot',
  },
  {
    command: 'cluster up',
    option: '--mqtt-port',
    condition: 'with --no-mqtt',
    holds: ({ mqtt }) => mqtt === false,
    isContradiction: true,
  },
]

/** @throws KvError BadRequest */
export function checkCombinations(command: Command): void {
  const isGiven = (long: string): boolean =>
    command.options.some((one) => one.long === long && command.getOptionValueSource(one.attributeName()) === 'cli')
  const found = COMBINATIONS.find(
    (one) => one.command === pathOf(command) && isGiven(one.option) && one.holds(command.opts()),
  )
  if (!found) return
  const message = `${found.option} has no effect ${found.condition}`
  if (found.isContradiction) throw new KvError('BadRequest', message, { hint: 'remove one of them' })
  printWarning(message)
}
