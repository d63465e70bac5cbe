/**
 * Keys of the key space `idempotency`. Each belongs to a user key, and they sort as their user keys do, so a range's part of
 * that space is one span, which splits and merges like its boundary.
 */
import type { Boundary } from '@base-kv/base'
import type { Key } from './data-port.ts'
import { keyBytes, keyText } from './key-text.ts'

/** Sorts before every escaped byte, so that the records of a key precede those of any longer key. */
const SEPARATOR = '\0\0'

const escaped = (key: Key): string => keyText(key).replaceAll('\0', '\0\x01')

/** @param name tells the records of one user key apart; one character a byte */
export const idempotencyRecordKey = (userKey: Key, name: string): string => escaped(userKey) + SEPARATOR + name

/** The span with the records of exactly the user keys in a boundary. */
export const idempotencySpan = ({ start, end }: Boundary): Boundary => ({
  start: start && keyBytes(escaped(start)),
  end: end && keyBytes(escaped(end)),
})
