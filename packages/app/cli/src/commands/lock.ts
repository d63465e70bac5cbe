/** `lock NAME -- COMMAND` and `elect NAME`. */
import { once } from 'node:events'
import { hostname } from 'node:os'
import { KvError, parseDurationMs, toKvError } from '@base-kv/base'
import { type Bytes, type Leader, type Lock, showText, type WatchStatus } from '@base-kv/client/internal'
import { type ClientFlags, parseDuration } from '../client-options.ts'
import { runHolding, say } from '../lock/run-holding.ts'
import { escapeControls } from '../output/escape.ts'
import { parseFormat, rawOutput, yamlText } from '../output/print.ts'
import { endWhenReaderLeaves } from '../output/standard-output.ts'
import { asTyped } from '../program-name.ts'
import { reading, withKeys } from './data.ts'
import { bytesOf, jsonLine, type LiteralFlag, parseTtl, writeOut } from './key-flags.ts'

export interface LockFlags extends ClientFlags, LiteralFlag {
  readonly ttl: string
  readonly wait?: string
}

const RESIGN_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

const onStatus = ({ connected, reason }: WatchStatus): void =>
  say(connected ? 'reconnected' : `disconnected, retrying: ${reason.message}`)

const ownName = (): string => `${hostname()}:${process.pid}`

/**
 * @returns the command's exit code, or 3 if the lock was not acquired in time
 * @throws KvError LeaseEnded if it was lost
 */
export const lock = (name: string, command: readonly string[], flags: LockFlags): Promise<number> =>
  holding(name, ownName(), flags, (held, ttlMs) => runHolding(held, ttlMs, command))

/** @returns as `lock` does; without a command, 0 after a signal */
export async function elect(
  name: string,
  { values, command }: { readonly values: readonly string[]; readonly command: readonly string[] },
  flags: LockFlags & { readonly observe?: boolean },
): Promise<number> {
  const format = parseFormat(flags.output)
  if (values.length > 1) throw new KvError('BadRequest', 'elect takes one value', { hint: 'put -- before a command' })
  const show = async (leader: Leader | undefined): Promise<void> => {
    const json = { leader: leader ? showText(leader.value) : null, token: leader?.token ?? null }
    if (format === 'json') await writeOut(jsonLine(json))
    else if (format === 'yaml') await writeOut(await yamlText([json]))
    else if (format === 'raw')
      await writeOut(rawOutput(Buffer.concat([leader?.value ?? Buffer.alloc(0), Buffer.from('\n')])))
    else
      await writeOut(
        leader ? `${escapeControls(json.leader ?? '')} leads, with token ${leader.token}\n` : 'no leader\n',
      )
  }
  if (flags.observe) {
    if (values.length + command.length > 0 || flags.wait !== undefined)
      throw new KvError('BadRequest', '--observe takes no value, command or --wait', {
        hint: 'campaign without --observe',
      })
    endWhenReaderLeaves()
    return withKeys(flags, (client) =>
      reading(async () => {
        for await (const leader of client.elect(bytesOf(name, flags)).observe({ onStatus })) await show(leader)
        return 0
      }),
    )
  }
  const value = values[0] === undefined ? Buffer.from(ownName()) : bytesOf(values[0], flags)
  return holding(name, value, flags, async (held, ttlMs) => {
    if (command.length > 0) return runHolding(held, ttlMs, command)
    const stop = new AbortController()
    const resigned = Promise.any(RESIGN_SIGNALS.map((signal) => once(process, signal, { signal: stop.signal })))
    try {
      await Promise.race([
        resigned,
        once(held.signal, 'abort'),
        show({ value, token: held.token }).then(() => resigned),
      ])
    } finally {
      stop.abort()
    }
    held.signal.throwIfAborted()
    return 0
  })
}

function holding(
  name: string,
  value: Bytes,
  flags: LockFlags,
  work: (held: Lock, ttlMs: number) => Promise<number>,
): Promise<number> {
  const key = bytesOf(name, flags)
  const options = { ttlMs: parseTtl(flags.ttl), value }
  const waitMs =
    flags.wait === undefined ? undefined : parseDurationMs(flags.wait, 's') === 0 ? 0 : parseDuration(flags.wait)
  return withKeys(flags, async (client) => {
    const wait = async (): Promise<Lock | undefined> => {
      const notice = setTimeout(() => process.stderr.isTTY && say(`waiting for lock "${name}"`), 500)
      try {
        return await client.lock(key, { ...options, waitMs, timeoutMs: parseDuration(flags.timeout) })
      } catch (thrown) {
        if (waitMs === undefined || toKvError(thrown).code !== 'TryLater') throw thrown
        // Distinguishes a held lock from an unavailable cluster.
        return await client.tryLock(key, options)
      } finally {
        clearTimeout(notice)
      }
    }
    const held = await (waitMs === 0 ? client.tryLock(key, options) : wait())
    if (!held) {
      say(asTyped(`error NOT_MATCHED: lock "${name}" is held; \`base-kv get NAME\` shows its holder`))
      return 3
    }
    try {
      return await work(held, options.ttlMs)
    } finally {
      await held.release().catch(() => say('warning: could not release the lock; it expires after its TTL'))
    }
  })
}
