import { Inboxes } from '@base-kv/state-client'
import { defaultTopicLimits } from '@base-kv/topics'
import { startService } from '../../service-common/test/service-cluster.ts'
import { Backlogs, InboxCoprocessor, inboxDefaults } from '../src/index.ts'

/** One store of inbox.store, and a client for it. */
export async function startInboxes(overrides: Partial<typeof inboxDefaults> = {}) {
  const options = { topics: defaultTopicLimits, ...inboxDefaults, ...overrides }
  const service = await startService(
    'inbox.store',
    (deps) => new InboxCoprocessor(options, { ...deps, backlogs: new Backlogs() }),
  )
  return { service, inboxes: new Inboxes(service.caller) }
}
