/** `npm run chaos`. */
import { codeWord, errorCodes, type KvErrorCode, toKvError } from '@base-kv/base'
import { help, list, parseOptions } from './options.ts'
import { becomeRootOfOwnNetworks } from './own-user.ts'
import { runChaos } from './run-chaos.ts'
import { needsNetworks } from './schedule.ts'

const FINE = 0
const FAILED = 1
/** These mean that the run never started. Any other error is a failure. */
const UNTRIED: ReadonlySet<KvErrorCode> = new Set<KvErrorCode>(['BadRequest', 'BadConfig', 'Cancelled'])

async function main(): Promise<number> {
  const say = (line: string): void => void process.stdout.write(`${line}\n`)
  try {
    const options = parseOptions(process.argv.slice(2))
    if (options === 'help' || options === 'list') {
      say(options === 'help' ? help : list())
      return FINE
    }
    if (needsNetworks(options.profile)) becomeRootOfOwnNetworks()
    return await runChaos(options, say)
  } catch (thrown) {
    const error = toKvError(thrown)
    process.stderr.write(`error ${codeWord(error.code)}: ${error.message}; ${error.hint}\n`)
    return UNTRIED.has(error.code) ? errorCodes[error.code].exit : FAILED
  }
}

process.exitCode = await main()
// A connection to a node that is gone must not hold the process.
process.exit()
