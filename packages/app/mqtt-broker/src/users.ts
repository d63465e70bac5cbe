/** The users of a broker, and which client IDs they may use. */

export interface Account {
  /** Topic filters. */
  readonly publish: readonly string[]
  readonly subscribe: readonly string[]
  /** Exact IDs, and prefixes that end in `*`. Null: every ID that no account lists. */
  readonly clientIds: readonly string[] | null
}

export interface User extends Account {
  readonly passwordHash: string
}

const fits = (pattern: string, clientId: string): boolean =>
  pattern.endsWith('*') ? clientId.startsWith(pattern.slice(0, -1)) : pattern === clientId

export class Users {
  readonly byName: ReadonlyMap<string, User>
  /** The account of clients without a user name, or null if they are refused. */
  readonly anonymous: Account | null
  readonly #reserved: ReadonlySet<string>
  readonly #prefixLengths: readonly number[]

  constructor(byName: ReadonlyMap<string, User>, anonymous: Account | null) {
    this.byName = byName
    this.anonymous = anonymous
    const patterns = [...byName.values(), anonymous].flatMap((account) => account?.clientIds ?? [])
    this.#reserved = new Set(patterns)
    this.#prefixLengths = [...new Set(patterns.filter((one) => one.endsWith('*')).map((one) => one.length - 1))]
  }

  mayUse({ clientIds }: Account, clientId: string): boolean {
    if (clientIds !== null) return clientIds.some((pattern) => fits(pattern, clientId))
    const patterns = [clientId, ...this.#prefixLengths.map((length) => `${clientId.slice(0, length)}*`)]
    return !patterns.some((pattern) => this.#reserved.has(pattern))
  }
}
