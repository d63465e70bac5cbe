/** Run-time checks of arguments, for callers without a type checker. A wrong argument must never be read as a different request. */
import { types } from 'node:util'
import { KvError, nearest } from '@base-kv/base'

/**
 * @param name what the argument is called in the error
 * @throws KvError BadRequest
 */
export function toBytes(value: unknown, name = 'key'): Uint8Array {
  if (typeof value === 'string') {
    // UTF-8 encodes every unpaired surrogate as U+FFFD, so different keys would collide.
    if (value.isWellFormed()) return Buffer.from(value)
    throw new KvError('BadRequest', `${name} contains an unpaired surrogate`, {
      hint: 'pass binary data as a Uint8Array',
    })
  }
  // The second test accepts arrays from another realm, such as a vm context.
  if (value instanceof Uint8Array || types.isUint8Array(value)) return value
  throw wrongType(
    name,
    'a string or a Uint8Array',
    value,
    'encode it first, such as with JSON.stringify or Buffer.from',
  )
}

/** @throws KvError BadRequest unless `value` is an object with named fields */
export function checkObject(value: unknown, name: string, example: string): void {
  if (typeName(value) !== 'Object') throw wrongType(name, 'an object', value, `for example ${example}`)
}

/** @throws KvError BadRequest */
export function checkRangeId(value: unknown): void {
  if (typeof value !== 'string') throw wrongType('a range ID', 'a string', value, 'use a `rangeId` from describe()')
}

/** @throws KvError BadRequest unless `value` is a boolean or absent */
export function checkFlag(value: unknown, name: string): void {
  if (typeof (value ?? false) !== 'boolean') throw wrongType(name, 'a boolean', value, 'pass true or false')
}

/**
 * For objects where an ignored field would widen the request, such as `gte` in a range delete.
 * @throws KvError BadRequest
 */
export function checkFields(value: object, name: string, known: readonly string[]): void {
  for (const [field, given] of Object.entries(value)) {
    if (given === undefined || known.includes(field)) continue
    const meant = nearest(field, known)
    throw new KvError('BadRequest', `${name} has an unknown field "${field}"`, {
      hint: meant ? `did you mean "${meant}"?` : `accepted fields: ${known.join(', ')}`,
    })
  }
}

/**
 * The strict check for watches, leases and locks, which also check the names of the fields.
 * @throws KvError BadRequest
 */
export function checkCallOptions(
  options: { readonly timeoutMs?: number; readonly signal?: AbortSignal | undefined } | undefined,
): void {
  if (options === undefined) return
  checkObject(options, 'options', '{ timeoutMs: 5000 }')
  if (options.signal != null && !isSignal(options.signal)) {
    throw wrongType('signal', 'an AbortSignal', options.signal, 'pass the signal of an AbortController')
  }
  const timeoutMs = options.timeoutMs ?? 0
  if (typeof timeoutMs !== 'number' || Number.isNaN(timeoutMs)) {
    throw wrongType('timeoutMs', 'a number', timeoutMs, 'pass a time in milliseconds')
  }
}

export const isSignal = (signal: AbortSignal | undefined): boolean => typeof signal?.addEventListener === 'function'

export const wrongType = (name: string, expected: string, value: unknown, hint: string): KvError =>
  new KvError('BadRequest', `${name} must be ${expected}, got ${typeName(value)}`, { hint })

export function typeName(value: unknown): string {
  if (value === null || Number.isNaN(value)) return String(value)
  return typeof value === 'object' ? Object.prototype.toString.call(value).slice('[object '.length, -1) : typeof value
}
