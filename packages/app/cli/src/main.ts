/** The entry point of the `base-kv` process. */
import { KvError } from '@base-kv/base'
import { printError } from './output/print-error.ts'
import { printWarning } from './output/print-warning.ts'
import { handleOutputErrors } from './output/standard-output.ts'
import { runCli } from './run-cli.ts'
import { requireUtf8 } from './startup/require-utf8.ts'

/** Node.js resets an ignored SIGHUP when it starts, so a closed terminal also ends a command under `nohup`. */
function reportHangUp(): void {
  printWarning('received SIGHUP; to outlast its terminal, a command needs a terminal multiplexer, not nohup')
  // A command with its own handler cleans up first.
  if (process.listenerCount('SIGHUP') === 0) process.kill(process.pid, 'SIGHUP')
}

async function main(): Promise<void> {
  const args = process.argv.slice(2)
  requireUtf8(args)
  handleOutputErrors()
  // A server has a handler by now, and keeps running.
  if (process.listenerCount('SIGHUP') === 0) process.once('SIGHUP', reportHangUp)
  // Node.js exits with 0 if a command waits for something that can no longer happen, such as an answer to a closed prompt.
  process.once('beforeExit', () => {
    process.exitCode = printError(new KvError('Cancelled', 'the command ended before it was complete'))
  })
  const exitCode = await runCli(args)
  // Output may still be buffered for a slow reader.
  await Promise.all(
    [process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write('', resolve))),
  )
  process.exit(exitCode)
}

void main()
