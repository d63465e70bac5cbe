/**
 * Converts arguments that do not have the declared type but have one clear meaning, with a process warning.
 * Anything else is left to the checks in check-arguments.ts.
 */
import { types } from 'node:util'
import { KvError, type KvErrorCode, nearest } from '@base-kv/base'
import { checkFlag, toBytes, typeName } from './check-arguments.ts'
import { warnOnce } from './warn-once.ts'

export interface UnknownField {
  readonly name: string
  readonly value: unknown
  /** The known field that it resembles, unless that one is given too. */
  readonly meant: string | undefined
}

export interface FieldRules {
  /** What a field is called in messages. */
  readonly noun: string
  readonly known: readonly string[]
  /** Whether ignoring the field would give a wrong result or weaken security. */
  isUnsafe(field: UnknownField): boolean
  /** Replaces the list of accepted fields in the message. */
  hint?(field: UnknownField): string | undefined
  readonly code: KvErrorCode
}

/**
 * Warns about each unknown field.
 * @throws KvError with `rules.code` if one is unsafe to ignore
 */
export function reportUnknownFields(object: object, rules: FieldRules): void {
  const { noun, known } = rules
  for (const name in object) {
    if (known.includes(name)) continue
    const value: unknown = Reflect.get(object, name)
    if (value === undefined) continue
    const similar = resembledName(name, known)
    const meant = similar !== undefined && similar in object ? undefined : similar
    const problem = `unknown ${noun} "${name}"`
    const field = { name, value, meant }
    const hint = meant ? `did you mean "${meant}"?` : (rules.hint?.(field) ?? `accepted: ${known.join(', ')}`)
    if (rules.isUnsafe(field)) throw new KvError(rules.code, problem, { hint })
    warnOnce(`ignoring the ${problem}; ${hint}`)
  }
}

/** The known name that differs only by a missing suffix, by case and one edit, or by two swapped letters. */
function resembledName(name: string, known: readonly string[]): string | undefined {
  const letters = (text: string): string => text.toLowerCase().split('').sort().join('')
  const anagrams = known.filter((one) => one.length === name.length && letters(one) === letters(name))
  return (
    known.find((one) => one.replace(/(Ms|Name)$/, '').toLowerCase() === name.toLowerCase()) ??
    nearest(name, known, 1) ??
    nearest(name, anagrams, 2)
  )
}

/** Converts a numeric string, such as an environment variable. Any other value is returned for the caller to check. */
export function coerceNumber<T>(value: T, name: string): T | number {
  if (typeof value !== 'string' || Number.isNaN(Number(value))) return value
  warnOnce(`${name} is a string; pass a number`)
  return Number(value)
}

/** @throws KvError BadRequest for a value such as 'false', whose truthiness may not be what was meant */
export function coerceFlag(value: unknown, name: string): boolean {
  if (typeof value === 'number' || (typeof value === 'string' && /^(|1|true|yes|on)$/i.test(value))) {
    warnOnce(`${name} is not a boolean; pass true or false`)
  } else checkFlag(value, name)
  return Boolean(value)
}

/**
 * A plain array is not a key: `delete([1, 2])` more likely means two keys.
 * @throws KvError BadRequest
 */
export function coerceKey(key: unknown): Uint8Array {
  return isOtherByteArray(key) ? converted(key, 'key') : toBytes(key)
}

/** @throws KvError BadRequest */
export function coerceValue(value: unknown, name: string): Uint8Array {
  if (typeof value === 'string') {
    // Typically text truncated inside an emoji. Unlike keys, values cannot collide.
    if (!value.isWellFormed()) warnOnce(`${name} contains an unpaired surrogate, which is stored as U+FFFD`)
    return Buffer.from(value)
  }
  return isOtherByteArray(value) || isArrayOfBytes(value) ? converted(value, name) : toBytes(value, name)
}

/**
 * A scan bound or a split key.
 * @throws KvError BadRequest
 */
export function coerceBound(bound: unknown, name: string): Uint8Array {
  const isBytes = isOtherByteArray(bound) || isArrayOfBytes(bound) || types.isArrayBuffer(bound)
  return isBytes ? converted(bound, name) : toBytes(bound, name)
}

const isOtherByteArray = (value: unknown): value is Int8Array | Uint8ClampedArray =>
  typeof value === 'object' &&
  !(value instanceof Uint8Array) &&
  (types.isInt8Array(value) || types.isUint8ClampedArray(value))

const isArrayOfBytes = (value: unknown): value is number[] =>
  Array.isArray(value) && value.every((byte) => Number.isInteger(byte) && byte >= 0 && byte <= 255)

function converted(bytes: ArrayLike<number> | ArrayBuffer, name: string): Uint8Array {
  warnOnce(`${name} is of type ${typeName(bytes)}; pass a string or a Uint8Array`)
  return new Uint8Array(bytes)
}

/** @returns undefined if the client's default applies */
export function coerceTimeout(timeoutMs: number | null | undefined): number | undefined {
  if (timeoutMs == null) return undefined
  const number = coerceNumber(timeoutMs, 'the call option timeoutMs')
  if (typeof number === 'number' && !Number.isNaN(number)) return number
  warnOnce('ignoring a timeoutMs that is not a number')
  return undefined
}
