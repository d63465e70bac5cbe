/**
 * The registers on disk, so that what operators chose outlives a stop of the whole cluster. Changes of a moment
 * share a write. A file that cannot be read is put aside and said, loudly:
 * the other nodes have theirs.
 */
import { hostId, type Log, type Timers } from '@base-kv/base'
import type { Register, Registers } from '@base-kv/crdt'
import type { KeptFile } from './kept-file.ts'

const VERSION = 1
const WRITE_AFTER_MS = 100

interface Stored {
  readonly version: number
  readonly registers: readonly {
    readonly key: string
    readonly edit: number
    readonly stamp: string
    readonly host: string
    readonly value: string
  }[]
}

/** The contents of a file that starts a new cluster with these base64 values. Any later write replaces them. */
export function initialProposals(values: Readonly<Record<string, string>>): string {
  const registers = Object.entries(values).map(([key, value]) => ({ key, edit: 1, stamp: '1', host: 'restore', value }))
  return JSON.stringify({ version: VERSION, registers } satisfies Stored)
}

export class ProposalsFile {
  readonly #file: KeptFile
  readonly #timers: Timers
  readonly #log: Log
  #cancel: (() => void) | undefined
  // One write at a time, in order.
  #writing: Promise<void> = Promise.resolve()

  constructor(file: KeptFile, deps: { readonly timers: Timers; readonly log: Log }) {
    this.#file = file
    this.#timers = deps.timers
    this.#log = deps.log
  }

  /** Nothing when there is no file yet, or none that can be read. */
  async load(): Promise<(readonly [key: string, register: Register])[]> {
    const text = await this.#file.read()
    if (text === undefined) return []
    try {
      const { version, registers } = JSON.parse(text) as Stored
      if (version !== VERSION) throw new Error(`version ${version}`)
      return registers.map(({ key, edit, stamp, host, value }) => [
        key,
        { edit, stamp: BigInt(stamp), host: hostId(host), value: new Uint8Array(Buffer.from(value, 'base64')) },
      ])
    } catch (thrown) {
      this.#log.error('cannot read the stored overrides; using those of the other nodes', {
        file: this.#file.path,
        error: String(thrown),
      })
      await this.#file.putAside()
      return []
    }
  }

  /** Something changed. */
  changed(registers: Registers): void {
    this.#cancel ??= this.#timers.after(WRITE_AFTER_MS, () => this.#write(registers))
  }

  /** What is not yet written is written now. */
  async flush(registers: Registers): Promise<void> {
    if (this.#cancel) {
      this.#cancel()
      this.#write(registers)
    }
    await this.#writing
  }

  #write(registers: Registers): void {
    this.#cancel = undefined
    this.#writing = this.#writing
      .then(() => this.#replace(registers))
      .catch((thrown: unknown) => {
        this.#log.error('could not persist overrides', {
          file: this.#file.path,
          error: String(thrown),
        })
      })
  }

  async #replace(registers: Registers): Promise<void> {
    const stored: Stored = {
      version: VERSION,
      registers: [...registers.entries].map(([key, { edit, stamp, host, value }]) => ({
        key,
        edit,
        stamp: String(stamp),
        host,
        value: Buffer.from(value).toString('base64'),
      })),
    }
    await this.#file.write(JSON.stringify(stored))
  }
}
