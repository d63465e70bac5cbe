/** Checks dist.worker against a list of routes. Receivers and group members come and go, and some changes arrive late. */
import { allPages } from '@base-kv/state-client'
import { v1 } from '@base-kv/protocol'
import { levelsOf, matches, pathOf } from '@base-kv/topics'
import { inAnyRanges, mustBe, one, type UserKind } from './user.ts'

const { ROUTE_DONE, ROUTE_OUTDATED, ROUTE_ABSENT, ROUTE_GROUP_FULL } = v1.RouteResult
const FILTERS = ['a', 'a/b', 'a/+', '+/b', '#', 'a/#', 'b/#']
const TOPICS = ['a', 'a/b', 'b/a/b']
const GROUP_MEMBERS = 2

interface Route {
  readonly filter: string
  readonly receiver: string
  readonly group: string
  readonly incarnation: number
}

const nameOf = ({ filter, group, receiver }: v1.Route.$Properties): string => `${filter} ${group} ${receiver}`

export const routeUser: UserKind = {
  paths: FILTERS.map(pathOf),
  make(tenant, { state: { routes }, random }) {
    const standing = new Map<string, Route>()
    let incarnation = 0

    const draw = (): Route => {
      const name = {
        filter: one(random, FILTERS),
        receiver: one(random, ['x', 'y', 'z']),
        group: one(random, ['', 'g']),
      }
      const known = standing.get(nameOf(name))
      // A delayed change that later ones have overtaken.
      const isLate = known !== undefined && known.incarnation > 1 && random.below(4) === 0
      return { ...name, incarnation: isLate ? 1 + random.below(known.incarnation - 1) : ++incarnation }
    }

    /** @param removed the routes that this request has removed, with their times */
    const change = (route: Route, removed: Map<string, number> | null): v1.RouteResult => {
      const name = nameOf(route)
      const known = standing.get(name)
      if (route.incarnation < (known?.incarnation ?? removed?.get(name) ?? 0)) return ROUTE_OUTDATED
      if (removed) {
        standing.delete(name)
        removed.set(name, route.incarnation)
        return known ? ROUTE_DONE : ROUTE_ABSENT
      }
      const members = [...standing.values()].filter(({ filter, group }) => group === 'g' && filter === route.filter)
      if (!known && route.group && members.length >= GROUP_MEMBERS) return ROUTE_GROUP_FULL
      standing.set(name, route)
      return ROUTE_DONE
    }

    return {
      async step() {
        const removed = random.below(3) === 0 ? new Map<string, number>() : null
        const some = Array.from({ length: 1 + random.below(4) }, draw)
        const request = { tenant, routes: some, groupMembersMax: GROUP_MEMBERS }
        const { results } = await inAnyRanges(removed ? routes.remove(request) : routes.add(request))
        const names = some.map((route) => `${nameOf(route)}@${route.incarnation}`).join(', ')
        const wanted = some.map((route) => change(route, removed))
        mustBe(`what becomes of ${names}, ${removed ? 'removed' : 'added'},`, results ?? [], wanted)

        const topic = one(random, TOPICS)
        const found: string[] = []
        for await (const page of allPages((from) => routes.match({ tenant, topics: [topic], from }))) {
          for (const { route } of page.routes ?? []) if (route) found.push(nameOf(route))
        }
        const isTaken = ({ filter }: Route) => matches(levelsOf(pathOf(filter)), levelsOf(pathOf(topic)))
        const takers = [...standing].flatMap(([name, route]) => (isTaken(route) ? name : []))
        mustBe(`who gets ${topic}`, found.sort(), takers.sort())
      },
    }
  },
}
