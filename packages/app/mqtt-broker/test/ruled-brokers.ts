/** Simulated brokers with real access rules. Each client logs in with a certificate in the name of its user. */
import { TokenVerifier } from '@base-kv/access'
import { silentLog } from '@base-kv/base'
import { realClock, realTimers } from '@base-kv/process'
import { Access } from '../src/access.ts'
import type { ServerOptions } from '../src/server/server-types.ts'
import { parseUsers } from '../src/users-file.ts'
import type { Users } from '../src/users.ts'
import type { FailingBroker, startCluster } from './failing-brokers.ts'

/** By user: the filters that it may not receive. It may do everything else. */
export type Denials = Readonly<Record<string, readonly string[]>>

export type RuledBroker = FailingBroker & { setRules(denials: Denials): void }

function usersOf(denials: Denials): Users {
  const users = Object.entries(denials).map(([name, subscribe]) => [
    name,
    { certificates: [name], publish: ['#'], subscribe: ['#'], deny: { subscribe } },
  ])
  return parseUsers(JSON.stringify({ users: Object.fromEntries(users) }), 'users.yaml')
}

/** A client without a user name is the user with the name of its ID. */
export async function ruledBroker(
  cluster: Awaited<ReturnType<typeof startCluster>>,
  denials: Denials,
  options: Partial<ServerOptions> = {},
): Promise<RuledBroker> {
  const access = new Access(usersOf(denials), {
    tokens: new TokenVerifier({ clock: realClock, timers: realTimers, log: silentLog, directory: '.' }),
    certificateOf: ({ id, user }) => ({ commonName: user ?? id, dnsNames: [], uris: [] }),
    caOf: () => 'trusted',
    onRevoked: (client) => client.close(),
  })
  return { ...(await cluster.broker(options, access)), setRules: (next) => access.setUsers(usersOf(next)) }
}
