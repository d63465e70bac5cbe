/** `lock NAME -- COMMAND`: runs a command while holding a lock. */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { constants, hostname } from 'node:os'
import { toKvError } from '@base-kv/base'
import { type Lock, parseBytes, showBytes } from '@base-kv/client'
import { type ClientFlags, parseDuration } from '../client-options.ts'
import { escapeControls } from '../output/escape.ts'
import { withKeys } from './data.ts'
import { parseTtl } from './key-flags.ts'

export interface LockFlags extends ClientFlags {
  readonly ttl: string
  readonly wait?: string
}

const FORWARDED = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const
/** Between SIGTERM and SIGKILL, once the lock is lost. */
const KILL_AFTER_MS = 2_000

const say = (line: string) => process.stderr.write(`${escapeControls(line)}\n`)

/** @returns the command's exit code, or 3 if the lock was not acquired in time @throws KvError LeaseEnded if it was lost */
export function lock(name: string, command: readonly string[], flags: LockFlags): Promise<number> {
  const key = parseBytes(name)
  const options = { ttlMs: parseTtl(flags.ttl), value: `${hostname()}:${process.pid}` }
  const waitMs = flags.wait === undefined ? undefined : /^0(m?s)?$/.test(flags.wait) ? 0 : parseDuration(flags.wait)
  return withKeys(flags, async (client) => {
    let held = await client.tryLock(key, options)
    if (!held && waitMs !== 0) {
      if (process.stderr.isTTY) say(`waiting for lock "${name}"`)
      const signal = waitMs === undefined ? undefined : AbortSignal.timeout(waitMs)
      held = await client.lock(key, { ...options, signal }).catch((thrown: unknown) => {
        if (toKvError(thrown).code !== 'Cancelled') throw thrown
        return undefined
      })
    }
    if (!held) {
      say(`error NOT_MATCHED: lock "${name}" is held; \`base-kv get\` shows its holder`)
      return 3
    }
    try {
      return await run(held, command)
    } finally {
      await held.release().catch(() => say('warning: could not release the lock; it expires after its TTL'))
    }
  })
}

async function run({ key, token, signal: lost }: Lock, [program = '', ...args]: readonly string[]): Promise<number> {
  const env = { ...process.env, BASE_KV_LOCK_KEY: showBytes(key), BASE_KV_LOCK_TOKEN: String(token) }
  const child = spawn(program, args, { env, stdio: 'inherit' })
  const forward = (signal: NodeJS.Signals) => void child.kill(signal)
  const terminate = (): void => {
    child.kill('SIGTERM')
    setTimeout(() => child.kill('SIGKILL'), KILL_AFTER_MS).unref()
  }
  for (const signal of FORWARDED) process.on(signal, forward)
  lost.addEventListener('abort', terminate)
  const exitCode = await once(child, 'exit').then(
    ([code, signal]) => (code as number | null) ?? 128 + constants.signals[signal as NodeJS.Signals],
    ({ code }: NodeJS.ErrnoException) => {
      say(`error BAD_REQUEST: cannot run "${program}" (${code}); name an executable after --`)
      // As in a shell.
      return code === 'ENOENT' ? 127 : 126
    },
  )
  for (const signal of FORWARDED) process.off(signal, forward)
  lost.removeEventListener('abort', terminate)
  lost.throwIfAborted()
  return exitCode
}
