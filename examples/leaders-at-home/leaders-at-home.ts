/**
 * An example of a custom balancer. It keeps leaders near the clients, on stores with the
 * attribute `home: yes`. Use it instead of range-leader, which would spread them again.
 */
import type { Balancer, BalancerPlugin, CustomBalancer, Move } from 'base-kv/balancer'

const balancer: Balancer<null> = {
  initial: null,
  balance(state, { route, landscape, health, rules, pins }) {
    const homes = new Set(
      landscape.stores
        .filter(({ attributes }) => attributes.home === 'yes')
        .filter(({ id, leaving, lowSpace }) => leaving === 'no' && !lowSpace && health.get(id)?.isFlapping !== true)
        .map(({ id }) => id),
    )
    const moves = route.flatMap(({ store, range }): Move[] => {
      if (homes.has(store.id) || pins?.leaders.has(range.id)) return []
      // A range accepts no writes during a transfer, so the target must be nearly caught up.
      const target = range.progress
        .filter(({ store: id, state: how }) => how === 'replicate' && homes.has(id) && range.config.voters.includes(id))
        .filter(({ match }) => range.lastIndex - match <= (rules.behindMax as number))
        .map(({ store: id }) => id)
        .sort()[0]
      if (target === undefined) return []
      const command = { kind: 'transferLeader', store: store.id, range: range.id, ver: range.ver, target } as const
      return [{ command, reason: `its leader is away, and ${target} is at home` }]
    })
    return { state, moves, waitMs: null, reason: 'all leaders that can be are at home' }
  },
}

export const leadersAtHome: CustomBalancer = {
  rules: [
    {
      key: 'behindMax',
      initial: 1_000,
      allows: (value) => Number.isSafeInteger(value) && value >= 0,
      allowed: 'a whole number from 0',
      about: 'How many log entries a store may lag and still become the leader.',
    },
  ],
  make: () => balancer,
}

/** The same balancer as a plugin. */
export const plugin: BalancerPlugin = { balancers: { 'example.LeadersAtHomeBalancerFactory': leadersAtHome } }
