/** The commands that name keys at a revision: they renew them, or delete them unless they have changed. */
import { v1 } from '@base-kv/protocol'
import { replayLevels } from '@base-kv/range'
import { checkKeysAt, checkTtl, EMPTY, KvCommand, locked, outside } from '../kv-commands.ts'
import { holds, toKey } from '../spans.ts'
import { expiryVersion, type KeyAt, lifetimeOf, readEntry, readMeta, toKeyAt } from '../state/entry.ts'
import { type Applying, type Command, FROM_NODE, leaderTime, NO_KEYS, refuseWrite, withTime } from './command.ts'

const keysOf = (body: Uint8Array): v1.RemoveRequest['keys'] => v1.RemoveRequest.decode(body).keys

const REMOVAL = {
  ...FROM_NODE,
  check: (body) => checkKeysAt(keysOf(body)),
  writes: (body) => keysOf(body).map(({ key }) => ({ key: toKey(key), value: null })),
  readKeys: (body) => keysOf(body).map(({ key }) => toKey(key)),
} satisfies Partial<Command>

export const lifetimeCommands: readonly Command[] = [
  {
    kind: KvCommand.renew,
    request: { operation: 'renew', routingKey: (body) => v1.KeyAt.decode(body).key },
    traits: ['renewal'],
    freesSpace: () => true,
    check(body) {
      leaderTime(body)
      const request = v1.KeyAt.decode(body)
      return checkKeysAt([request]) ?? checkTtl(request.ttlMs ?? null)
    },
    // The TTL is not known before apply, and may be long.
    admit: (_, leader) => leader.awaitClock(true),
    claim: (body) => ({ writes: NO_KEYS, reads: [toKey(v1.KeyAt.decode(body).key)] }),
    // A renewal changes no value.
    writes: () => [],
    reads: () => 0,
    readKeys: (body) => [v1.KeyAt.decode(body).key],
    complete: (body, leader) => withTime(body, leader.timeMs(true)),
    apply(body, { state, pairs, span }) {
      const request = v1.KeyAt.decode(body)
      const { key, revision } = toKeyAt(request)
      if (!holds(span, key)) return outside()
      // Shared locks do not conflict: the value and the revision stay.
      if (state.txns.blocksRead(key)) return locked()
      const entry = readEntry(pairs, key)
      const oldTtlMs = entry?.revision === revision ? lifetimeOf(entry)?.ttlMs : 0
      if (!entry || !oldTtlMs) return EMPTY
      // An entry that was logged below this level can have the field, which then had no effect.
      const ttlMs = (state.level >= replayLevels.renewWithTtl && request.ttlMs) || oldTtlMs
      const lifetime = { ttlMs, deadlineMs: leaderTime(body) + ttlMs, renewedAt: state.advance(), lease: null }
      state.store(pairs, key, entry.value, revision, lifetime, entry)
      return v1.RenewReply.encode({ alive: true, ttlMs }).finish()
    },
  },
  {
    ...REMOVAL,
    kind: KvCommand.remove,
    request: { operation: 'remove', routingKey: (body) => keysOf(body)[0]?.key ?? EMPTY },
    traits: [],
    // It stops at any later key that is locked.
    claim: (body) => ({ writes: [toKey(keysOf(body)[0]?.key)], reads: NO_KEYS }),
    apply(body, range) {
      const { state, pairs } = range
      const keys = keysOf(body).map(toKeyAt)
      const handled = writablePrefix(range, keys)
      const refusal = refuseWrite(range, keys[0]?.key ?? '')
      if (refusal) return refusal
      let count = 0
      for (const { key, revision } of keys.slice(0, handled)) {
        const entry = readMeta(pairs, key)
        if (entry?.revision !== revision) continue
        state.delete(pairs, key, state.advance(), false, entry)
        count++
      }
      return v1.RemoveReply.encode({ count, handled }).finish()
    },
  },
  {
    ...REMOVAL,
    kind: KvCommand.expire,
    traits: ['background'],
    // Among several keys it skips the locked ones, which would otherwise delay the rest.
    claim(body) {
      const keys = keysOf(body)
      return keys.length === 1 ? { writes: [toKey(keys[0]?.key)], reads: NO_KEYS } : null
    },
    // The revisions are expiry versions, so a key that was renewed or rewritten in the meantime stays.
    apply(body, range) {
      const { state, pairs } = range
      const keys = keysOf(body).map(toKeyAt)
      for (const { key, revision: version } of keys) {
        const entry = refuseWrite(range, key) ? undefined : readMeta(pairs, key)
        if (!entry || expiryVersion(entry.revision, lifetimeOf(entry)) !== version) continue
        state.delete(pairs, key, state.advance(), true, entry)
      }
      return v1.RemoveReply.encode({ handled: writablePrefix(range, keys) }).finish()
    },
  },
]

function writablePrefix(range: Applying, keys: readonly KeyAt[]): number {
  const refused = keys.findIndex(({ key }) => refuseWrite(range, key))
  return refused < 0 ? keys.length : refused
}
