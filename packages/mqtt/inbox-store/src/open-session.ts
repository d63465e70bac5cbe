/**
 * A decoded session that is receiving messages. It is encoded only when its record is read or flushed, because decoding
 * and encoding it for every message would take half the time of an insert.
 */
import type { LateValue } from '@base-kv/storage'
import type { RangeWriter } from '@base-kv/range'
import type { ClientKeys, SessionKeys } from './inbox-keys.ts'
import { encodeSession } from './session-record.ts'
import { isLive, type RequestTime, readSession, type Session } from './session.ts'

export class OpenSession implements LateValue {
  /** An estimate that allows for some origins. */
  readonly bytes = 250
  readonly session: Session
  readonly contents: SessionKeys

  constructor(session: Session, keys: ClientKeys) {
    this.session = session
    this.contents = keys.contentsOf(session.version.incarnation)
  }

  encode(): Uint8Array {
    return encodeSession(this.session)
  }
}

/**
 * A caller that changes the session must call `putLate`.
 * @returns null if there is no live session
 */
export function openSession(keys: ClientKeys, state: RangeWriter, at: RequestTime): OpenSession | null {
  const known = state.late(keys.session)
  if (known instanceof OpenSession) return isLive(known.session, at) ? known : null
  const session = readSession(keys, state)
  return session !== null && isLive(session, at) ? new OpenSession(session, keys) : null
}
