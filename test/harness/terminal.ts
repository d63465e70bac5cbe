/** A shell on a pseudo-terminal, so that programs print interactive output. Background jobs run until it is closed. */
import { type ChildProcess, spawn, spawnSync } from 'node:child_process'
import { createWriteStream, type WriteStream } from 'node:fs'
import { join } from 'node:path'
import { until } from '@base-kv/test-kit'
import { root } from './cli.ts'
import { temporaryFolder, type TemporaryFolder } from './temporary-folder.ts'

export class Terminal implements AsyncDisposable {
  readonly #folder: TemporaryFolder = temporaryFolder()
  readonly #shell: ChildProcess
  readonly #typed: WriteStream
  #output = ''
  #count = 0

  constructor(env: Readonly<Record<string, string>>) {
    // Send input through a pipe, because the terminal would echo it.
    const typed = join(this.#folder.path, 'typed')
    spawnSync('mkfifo', [typed])
    this.#shell = spawn('script', ['--quiet', '--flush', '--command', `bash ${typed}`, '/dev/null'], {
      cwd: root,
      env: { ...process.env, ...env },
      stdio: ['ignore', 'pipe', 'inherit'],
    })
    this.#shell.stdout?.setEncoding('utf8').on('data', (text: string) => (this.#output += text))
    this.#typed = createWriteStream(typed)
  }

  /** Everything that was printed so far. */
  get lines(): string[] {
    return this.#lines.filter((line) => line !== '' && !line.startsWith(ENDED))
  }

  get #lines(): string[] {
    return this.#output.split('\r\n').slice(0, -1)
  }

  /** Resolves when the command has ended, or runs in the background. @returns its exit code */
  async type(command: string, withinMs?: number): Promise<number> {
    const ended = `${ENDED}${++this.#count} `
    this.#typed.write(`${command}\necho "${ended}$?"\n`)
    return until(
      `"${command}" has ended`,
      () => {
        const line = this.#lines.find((one) => one.startsWith(ended))
        return line === undefined ? undefined : Number(line.slice(ended.length))
      },
      withinMs,
    )
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const ended = new Promise((resolve) => this.#shell.once('exit', resolve))
    this.#typed.end()
    await ended
    this.#folder.remove()
  }
}

const ENDED = 'ended '
