/** Runs the CLI's code inside the test, without the cost of a process. For tables of arguments and output formats. */
import { Readable, Writable } from 'node:stream'
import { runCli } from '../../packages/app/cli/src/run-cli.ts'
import type { CliOptions, Ended } from './cli.ts'

let previous: Promise<unknown> = Promise.resolve()

/** Commands run one at a time, because each replaces the streams and the environment of jest's copy of `process`. */
export function runInProcess(args: readonly string[], options: Pick<CliOptions, 'env' | 'stdin'>): Promise<Ended> {
  const ended = previous.then(() => run(args, options))
  previous = ended.catch(() => {})
  return ended
}

async function run(args: readonly string[], { env, stdin = '' }: Pick<CliOptions, 'env' | 'stdin'>): Promise<Ended> {
  const output = { stdout: [] as Buffer[], stderr: [] as Buffer[] }
  const collect = (chunks: Buffer[]): Writable =>
    new Writable({
      write(chunk: Buffer, _encoding, done) {
        chunks.push(chunk)
        done()
      },
    })
  const replacements = {
    env,
    stdin: Readable.from([Buffer.from(stdin)], { objectMode: false }),
    stdout: collect(output.stdout),
    stderr: collect(output.stderr),
  }
  const originals: PropertyDescriptorMap = {}
  for (const [name, value] of Object.entries(replacements)) {
    originals[name] = Object.getOwnPropertyDescriptor(process, name)!
    Object.defineProperty(process, name, { value, configurable: true })
  }
  try {
    const code = await runCli(args)
    return { code, signal: null, stdout: `${Buffer.concat(output.stdout)}`, stderr: `${Buffer.concat(output.stderr)}` }
  } finally {
    Object.defineProperties(process, originals)
  }
}
