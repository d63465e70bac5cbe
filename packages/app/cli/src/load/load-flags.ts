/** The options that the key-value and MQTT workloads share. */
import { formatSize, KvError, parseSizeBytes } from '@base-kv/base'
import { type ClientFlags, parseDuration } from '../client-options.ts'
import { whole } from '../command.ts'
import { printWarning } from '../output/print-warning.ts'
import { type KeyPicker, keyPatterns } from './key-patterns.ts'
import type { WorkloadOptions } from './workload.ts'

export const DEFAULT_PREFIX = 'base-kv-load/'
const IN_FLIGHT_BYTES_MAX = 16 * 1_048_576

export type LoadFlags = ClientFlags &
  Record<'pattern' | 'duration' | 'valueSize' | 'concurrency' | 'moveEvery', string> & {
    readonly rate?: string
    readonly prefix?: string
    readonly clean?: boolean
  }

export interface LoadOptions extends WorkloadOptions {
  readonly prefix: string
  readonly pickKey: KeyPicker
  readonly valueBytes: number
}

/**
 * @param keys the number of distinct keys or topics
 * @throws KvError BadRequest
 */
export function parseLoadFlags(flags: LoadFlags, keys: number, defaultRate: number): LoadOptions {
  if (!Object.hasOwn(keyPatterns, flags.pattern)) {
    throw new KvError('BadRequest', `unknown pattern "${flags.pattern}"`, {
      hint: `use one of ${Object.keys(keyPatterns).join(', ')}`,
    })
  }
  const valueBytes = whole(String(parseSizeBytes(flags.valueSize) ?? flags.valueSize), '--value-size', 0, 1_048_576)
  return {
    prefix: flags.prefix ?? DEFAULT_PREFIX,
    pickKey: keyPatterns[flags.pattern as keyof typeof keyPatterns]({
      keys,
      moveEveryMs: parseDuration(flags.moveEvery),
      random: Math.random,
    }),
    rate: flags.rate === undefined ? defaultRate : whole(flags.rate, '--rate', 1, 1e6),
    durationMs: parseDuration(flags.duration),
    valueBytes,
    concurrency: concurrencyOf(flags.concurrency, valueBytes),
  }
}

function concurrencyOf(flag: string, valueBytes: number): number {
  const most = Math.floor(IN_FLIGHT_BYTES_MAX / valueBytes)
  const requested = whole(flag, '--concurrency', 1, 4_096)
  if (requested > most)
    printWarning(`--concurrency is lowered to ${most}, to keep at most ${formatSize(IN_FLIGHT_BYTES_MAX)} in flight`)
  return Math.min(requested, most)
}

/**
 * @param text a whole percentage, with or without its sign
 * @returns a share from 0 to 1
 */
export const parseShare = (text: string, flag: string): number =>
  whole(text.replace(/(?<=\d)%$/, ''), flag, 0, 100) / 100
