/** Checks that every range has one leader, is held by exactly its members, and has no lagging replica. */
import type { StoreDescriptor } from '@base-kv/landscape'
import { type Ownership, show } from './ownership.ts'
import { shortStore } from './store-names.ts'
import type { World } from './world.ts'

/** @returns what is missing, or null */
export function missingReplica(world: World, ownership: Ownership): string | null {
  if (world.machines.some(({ up, isGone }) => !up && !isGone)) return 'a machine that serves'
  const stores = described(world)
  const living = new Set(stores.map(({ id }) => id))
  for (const { id, state } of ownership.serving) {
    const held = stores.flatMap((store) =>
      store.ranges.filter((range) => range.id === id).map((range) => ({ store: store.id, ...range })),
    )
    const leaders = held.filter(({ role }) => role === 'Leader')
    const [leader] = leaders
    if (!leader) return `a leader of ${id}`
    if (leaders.length > 1) return `one leader only of ${id}`
    const { config } = leader
    if (config.nextVoters.length > 0) return `the joint configuration of ${id} left`
    const members = [...config.voters, ...config.learners]
    const dead = members.find((member) => !living.has(member))
    if (dead) return `store ${shortStore(dead)} replaced in ${id}`
    for (const member of members) {
      const replica = held.find(({ store }) => store === member)
      if (!replica) return `range ${id} on store ${shortStore(member)}`
      if (replica.damage !== '') return `range ${id} on store ${shortStore(member)} without damage`
      if (replica.applied < leader.commit || leader.commit < leader.lastIndex)
        return `range ${id} caught up on store ${shortStore(member)}`
    }
    const stray = held.find(({ store }) => !members.includes(store))
    if (stray) return `range ${id} gone from store ${shortStore(stray.store)}`
    if (state.state !== 'Normal') return `range ${id} normal`
  }
  for (const { id, ranges } of stores) {
    const zombie = ranges.find(({ id: range }) => !ownership.serving.some((one) => one.id === range))
    if (zombie) return `range ${zombie.id}, which is no more, gone from store ${shortStore(id)}`
  }
  return null
}

/** Describes all replicas, for failure reports. */
export function replicasText(world: World, ownership: Ownership): string {
  const stores = described(world).map(({ id, ranges }) => {
    const each = ranges.map(
      ({ id: range, role, term, ver, state, config, commit, applied, lastIndex, leader, boundary, damage }) => {
        const voters = `${config.voters.map(shortStore).join('')}+${config.learners.map(shortStore).join('')}>${config.nextVoters.map(shortStore).join('')}`
        return `${range.slice(-6)} ${role} term ${term} ver ${ver.high}-${ver.low} ${state} ${show(boundary)} ${voters} ${applied}/${commit}/${lastIndex} leader ${leader ? shortStore(leader) : '-'} ${damage}`
      },
    )
    return `\n  store ${shortStore(id)}: ${each.join('\n    ')}`
  })
  return `${stores.join('')}\n  newest: ${ownership.text}`
}

function described({ machines }: World): StoreDescriptor[] {
  return machines.flatMap(({ up }) => up?.store?.describe() ?? [])
}
