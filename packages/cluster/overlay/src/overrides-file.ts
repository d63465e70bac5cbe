/**
 * Persists the registers, so that overrides survive a restart of the whole cluster. Changes close together share a
 * write. An unreadable file is logged and quarantined, and the overrides are recovered from other nodes.
 */
import { hostId, type Log, type Timers } from '@base-kv/base'
import { type Register, Registers } from '@base-kv/crdt'
import type { DurableFile } from './durable-file.ts'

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

/** The values on which nodes with these files will agree. Like a node, it ignores a file that it cannot parse. */
export function mergedOverrides(texts: readonly string[]): Map<string, Uint8Array> {
  const merged = new Registers()
  for (const text of texts) {
    try {
      for (const [key, register] of parseRegisters(text)) merged.join(key, register)
    } catch {
      // The file's node reports the parse error when it starts.
    }
  }
  return new Map(Array.from(merged.entries, ([key, { value }]) => [key, value]))
}

function parseRegisters(text: string): (readonly [key: string, register: Register])[] {
  const { version, registers } = JSON.parse(text) as Stored
  if (version !== VERSION) throw new Error(`version ${version}`)
  return registers.map(({ key, edit, stamp, host, value }) => [
    key,
    { edit, stamp: BigInt(stamp), host: hostId(host), value: new Uint8Array(Buffer.from(value, 'base64')) },
  ])
}

export class OverridesFile {
  readonly #file: DurableFile
  readonly #timers: Timers
  readonly #log: Log
  #cancel: (() => void) | undefined
  // One write at a time, in order.
  #writing: Promise<void> = Promise.resolve()
  #hasFailed = false

  constructor(file: DurableFile, deps: { readonly timers: Timers; readonly log: Log }) {
    this.#file = file
    this.#timers = deps.timers
    this.#log = deps.log
  }

  /** Empty if the file is missing or unreadable. */
  async load(): Promise<(readonly [key: string, register: Register])[]> {
    const text = await this.#file.read()
    if (text === undefined) return []
    try {
      return parseRegisters(text)
    } catch (thrown) {
      this.#log.error('cannot read the stored overrides; using those of the other nodes', {
        file: this.#file.path,
        error: String(thrown),
      })
      await this.#file.putAside()
      return []
    }
  }

  /** Schedules a write. */
  changed(registers: Registers): void {
    this.#cancel ??= this.#timers.after(WRITE_AFTER_MS, () => this.#write(registers))
  }

  /**
   * Writes pending changes now, including those of a failed write.
   * @returns whether they are on disk
   */
  async flush(registers: Registers): Promise<boolean> {
    if (this.#cancel || this.#hasFailed) {
      this.#cancel?.()
      this.#write(registers)
    }
    await this.#writing
    return !this.#hasFailed
  }

  #write(registers: Registers): void {
    this.#cancel = undefined
    this.#writing = this.#writing
      .then(() => this.#replace(registers))
      .catch((thrown: unknown) => {
        this.#hasFailed = true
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
    this.#hasFailed = false
  }
}
