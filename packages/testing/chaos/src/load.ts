/** The load: separate processes that run a register workload and record its history. */
import { type ChildProcess, fork } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { KvError } from '@base-kv/base'
import type { RegisterOperation } from '@base-kv/test-kit'
import type { ClientRequest } from './silence.ts'

/** The only argument of a load process. */
export interface LoadOrder {
  readonly name: string
  readonly seed: number
  readonly endpoints: readonly string[]
  readonly historyFile: string
}

/** Sent twice a second and at exit. */
export interface LoadReport {
  readonly operations: number
  readonly unknown: number
  readonly refused: number
  readonly slowestMs: number
  /** Errors that no fault excuses. */
  readonly flaws: readonly string[]
  /** The requests that ended with an error. Only the last report lists them. */
  readonly failures: readonly ClientRequest[]
  readonly isDone: boolean
}

interface LoadProcess {
  readonly child: ChildProcess
  readonly historyFile: string
  readonly ended: Promise<void>
  report: LoadReport
}

const NOTHING: LoadReport = {
  operations: 0,
  unknown: 0,
  refused: 0,
  slowestMs: 0,
  flaws: [],
  failures: [],
  isDone: false,
}

/** Every call has a deadline, so a client that is still waiting by then hangs. */
const STOPS_WITHIN_MS = 30_000
/** The time allowed for writing the history. */
const WRITES_WITHIN_MS = 5_000

export class Load {
  readonly #processes: readonly LoadProcess[]

  /** The processes end with this one, however it ends. */
  constructor(options: {
    readonly count: number
    readonly seed: number
    endpoints: readonly string[]
    folder: string
  }) {
    const { count, seed, endpoints, folder } = options
    this.#processes = Array.from({ length: count }, (_, at) => {
      const name = `p${at + 1}`
      const historyFile = join(folder, `history-${name}.jsonl`)
      return startProcess({ name, seed: seed * count + at, endpoints, historyFile })
    })
  }

  get reports(): readonly LoadReport[] {
    return this.#processes.map(({ report }) => report)
  }

  /**
   * Waits for every client's last operation.
   * @returns all histories
   * @throws KvError if a process failed
   */
  async stop(): Promise<RegisterOperation[]> {
    const children = this.#processes.map(({ child }) => child).filter(({ connected }) => connected)
    for (const child of children) child.send('stop')
    const isInTime = await this.#endWithin(STOPS_WITHIN_MS)
    if (!isInTime) {
      for (const child of children) if (child.connected) child.disconnect()
      if (!(await this.#endWithin(WRITES_WITHIN_MS))) for (const child of children) child.kill('SIGKILL')
    }
    return this.#processes.flatMap(({ historyFile, report }) => {
      if (!report.isDone) {
        const what = isInTime ? 'ended early' : `waits for an answer after ${STOPS_WITHIN_MS / 1_000} s`
        throw new KvError('InternalError', `a client process ${what}; see ${historyFile}`)
      }
      const lines = readFileSync(historyFile, 'utf8').split('\n')
      return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as RegisterOperation)
    })
  }

  #endWithin(ms: number): Promise<boolean> {
    const ended = Promise.all(this.#processes.map((one) => one.ended)).then(() => true)
    return Promise.race([ended, sleep(ms, false, { ref: false })])
  }
}

function startProcess(order: LoadOrder): LoadProcess {
  const extension = import.meta.url.endsWith('.ts') ? 'ts' : 'js'
  const main = fileURLToPath(new URL(`./load-process.${extension}`, import.meta.url))
  // Use a separate session, so that Ctrl-C reaches only the parent.
  const child = fork(main, [JSON.stringify(order)], { detached: true, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] })
  const ended = new Promise<void>((resolve) => child.once('exit', () => resolve()))
  const one: LoadProcess = { child, historyFile: order.historyFile, ended, report: NOTHING }
  child.on('message', (report) => (one.report = report as LoadReport))
  return one
}
