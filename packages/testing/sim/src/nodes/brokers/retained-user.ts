/** Checks retain.store against a map of topics. */
import { allPages } from '@base-kv/state-client'
import { levelsOf, matches, pathOf } from '@base-kv/topics'
import {
  describeLife,
  endOf,
  inAnyRanges,
  isShort,
  mustBe,
  one,
  outlive,
  someLife,
  type UserDeps,
  type UserKind,
} from './user.ts'

const TOPICS = ['a', 'a/b', 'a/c', 'b/c', '$s/a']

export const retainedUser: UserKind = {
  paths: TOPICS.map(pathOf),
  make(tenant, deps) {
    const {
      state: { retained },
      random,
      areClocksSet,
    } = deps
    const kept = new Map<string, string>()
    let count = 0
    return {
      async step() {
        // Brokers write one message at a time, and callers of the gRPC service several.
        const replaces = random.below(2) === 0
        const some = Array.from({ length: replaces ? 1 : 1 + random.below(3) }, () => ({
          topic: one(random, TOPICS),
          text: random.below(3) === 0 ? '' : String(++count),
          life: areClocksSet || random.below(4) > 0 ? 0 : someLife(deps),
        }))
        const messages = some.map((each) => messageOf(each, deps))
        if (replaces) await retained.replace({ tenant, message: messages[0] ?? null })
        else await inAnyRanges(retained.retain({ tenant, messages }))
        for (const { topic, text, life } of some) {
          if (text && !isShort(life)) kept.set(topic, describeLife(text, life > 0))
          else kept.delete(topic)
        }
        if (some.some(({ life }) => isShort(life))) await outlive(deps)
        const filter = one(random, ['#', 'a/#', '+/c', '$s/#'])
        const found: string[] = []
        for await (const page of allPages((from) => retained.match({ tenant, filter, from, limit: 2 }))) {
          for (const { topic, packet, expiresMs } of page.messages ?? []) {
            found.push(`${topic} ${describeLife(Buffer.from(packet ?? []), Boolean(expiresMs))}`)
          }
        }
        const isTaken = (each: string) => matches(levelsOf(pathOf(filter)), levelsOf(pathOf(each)))
        const wanted = [...kept].flatMap(([at, is]) => (isTaken(at) ? `${at} ${is}` : []))
        mustBe(`what ${filter} finds`, found.sort(), wanted.sort())
      },
    }
  },
}

const messageOf = (
  { topic, text, life }: { readonly topic: string; readonly text: string; readonly life: number },
  deps: UserDeps,
) => ({ topic, packet: Buffer.from(text), expiresMs: endOf(life, deps) })
