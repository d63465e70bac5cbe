/** The entry point of the `base-kv` process. */
import { KvError } from '@base-kv/base/internal'
import { printError } from './output/print-error.ts'
import { runCli } from './run-cli.ts'

// A reader that has seen enough (`base-kv scan | head`) is no error.
process.stdout.on('error', (error: NodeJS.ErrnoException) => {
  if (error.code === 'EPIPE') process.exit(0)
  const isFull = error.code === 'ENOSPC' || error.code === 'EDQUOT'
  const failure = new KvError(isFull ? 'NoSpace' : 'InternalError', `cannot write to standard output (${error.code})`, {
    hint: `the output is incomplete; ${isFull ? 'free disk space, or redirect' : 'redirect'} it elsewhere`,
  })
  process.exit(printError(failure))
})

async function main(): Promise<void> {
  const exitCode = await runCli(process.argv.slice(2))
  // Output may still be buffered for a slow reader.
  await Promise.all(
    [process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write('', resolve))),
  )
  process.exit(exitCode)
}

void main()
