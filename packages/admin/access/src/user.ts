/** A user, and what its grants allow. */

/** Each role includes those before it. */
export const ROLES = ['read', 'write', 'admin', 'node'] as const
export type Role = (typeof ROLES)[number]

export interface Grant {
  readonly role: Role
  /** Undefined: every store. */
  readonly store: string | undefined
  /** Empty: every key. */
  readonly prefix: Buffer
}

export interface Span {
  readonly start?: Uint8Array | null | undefined
  /** Exclusive. Absent or empty: unbounded. */
  readonly end?: Uint8Array | null | undefined
}

export class User {
  readonly name: string
  readonly grants: readonly Grant[]

  constructor(name: string, grants: readonly Grant[]) {
    this.name = name
    this.grants = grants
  }

  /** Whether it has the role for every key of `store`, or of every store if none is given. */
  has(role: Role, store?: string): boolean {
    return this.grants.some((grant) => applies(grant, role, store) && grant.prefix.length === 0)
  }

  hasAnyKeyOf(store: string): boolean {
    return this.grants.some((grant) => applies(grant, 'read', store))
  }

  hasKey(role: Role, store: string, key: Uint8Array | null | undefined): boolean {
    return this.grants.some((grant) => applies(grant, role, store) && startsWith(key, grant.prefix))
  }

  /** A single grant must cover the whole span. */
  hasSpan(role: Role, store: string, { start, end }: Span): boolean {
    return this.grants.some(
      (grant) => applies(grant, role, store) && startsWith(start, grant.prefix) && endsWithin(end, grant.prefix),
    )
  }
}

/** In key order, and without those that a shorter prefix covers. */
export function readablePrefixes({ grants }: User, store: string): Buffer[] {
  const sorted = grants.flatMap((grant) => (applies(grant, 'read', store) ? [grant.prefix] : [])).sort(Buffer.compare)
  return sorted.filter((prefix, index) => sorted.findIndex((other) => startsWith(prefix, other)) === index)
}

const applies = (grant: Grant, role: Role, store: string | undefined): boolean =>
  (grant.store === undefined || grant.store === store) && ROLES.indexOf(grant.role) >= ROLES.indexOf(role)

function startsWith(key: Uint8Array | null | undefined, prefix: Uint8Array): boolean {
  for (let i = 0; i < prefix.length; i++) if (key?.[i] !== prefix[i]) return false
  return true
}

function endsWithin(end: Span['end'], prefix: Buffer): boolean {
  const last = prefix.findLastIndex((byte) => byte !== 0xff)
  // Every key from such a prefix onwards starts with it.
  if (last === -1) return true
  const afterPrefix = Buffer.from([...prefix.subarray(0, last), (prefix[last] as number) + 1])
  return startsWith(end, prefix) || (end?.length === afterPrefix.length && startsWith(end, afterPrefix))
}
