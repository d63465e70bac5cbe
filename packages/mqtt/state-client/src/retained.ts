/** Client for retain.store: retained messages. See proto/basekv/v1/retain.proto for requests and replies. */
import { v1 } from '@base-kv/protocol'
import { entityKey, pathOf, TopicsOfFilter } from '@base-kv/topics'
import { consistencyOf } from './consistency.ts'
import { inParts } from './in-parts.ts'
import { pageWithSome } from './pages.ts'
import { RetainCommand, RetainQuery } from './service-kinds.ts'
import type { StateCaller } from './state-caller.ts'

export class Retained {
  readonly #caller: StateCaller

  constructor(caller: StateCaller) {
    this.#caller = caller
  }

  async retain({ messages, ...request }: v1.RetainRequest.$Properties): Promise<v1.RetainReply.$Properties> {
    const tenant = request.tenant ?? ''
    const nowMs = request.nowMs || this.#caller.wallMs()
    const results = await inParts(messages ?? [], {
      keyOf: ({ topic }) => entityKey(tenant, pathOf(topic ?? '')),
      boundaryOf: (key) => this.#caller.boundaryOf(key),
      send: async (key, part) => {
        const body = v1.RetainRequest.encode({ tenant, nowMs, messages: part }).finish()
        const reply = await this.#caller.call({ key, kind: RetainCommand.retain, write: true, body })
        return v1.RetainReply.decode(reply).results
      },
      isElsewhere: (result) => result === v1.RetainResult.RETAIN_ELSEWHERE,
    })
    return { results }
  }

  /** See `ReplaceRetainedRequest` in retain.proto. */
  async replace(request: v1.ReplaceRetainedRequest.$Properties): Promise<v1.ReplaceRetainedReply> {
    const key = entityKey(request.tenant ?? '', pathOf(request.message?.topic ?? ''))
    const body = v1.ReplaceRetainedRequest.encode({
      ...request,
      nowMs: request.nowMs || this.#caller.wallMs(),
    }).finish()
    const reply = await this.#caller.call({ key, kind: RetainCommand.replace, write: true, body })
    return v1.ReplaceRetainedReply.decode(reply)
  }

  /** Returns one page. Pass its `next` as `from` to continue. */
  match(request: v1.MatchRetainedRequest.$Properties): Promise<v1.MatchRetainedReply.$Properties> {
    const nowMs = request.nowMs || this.#caller.wallMs()
    const start = entityKey(request.tenant ?? '', new TopicsOfFilter(pathOf(request.filter ?? '')).start)
    return pageWithSome(
      request.from?.length ? request.from : start,
      async (from) => {
        const body = v1.MatchRetainedRequest.encode({ ...request, nowMs, from }).finish()
        const query = { key: from, kind: RetainQuery.match, write: false, consistency: consistencyOf(request), body }
        return v1.MatchRetainedReply.decode(await this.#caller.call(query))
      },
      ({ messages }) => !messages?.length,
    )
  }
}
