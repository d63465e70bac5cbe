import { withArguments, withMembers, type WithOptional } from '@base-kv/base/internal'
import { Backlogs } from './backlogs.ts'
import * as working from './inbox-coprocessor.ts'

export interface InboxDeps extends WithOptional<working.InboxDeps, 'backlogs'> {}

export type InboxCoprocessor = working.InboxCoprocessor
/** Without `backlogs`, only `backlogLimits` apply. */
export const InboxCoprocessor = withArguments(
  working.InboxCoprocessor,
  (options: working.InboxOptions, deps: InboxDeps) => [
    options,
    withMembers<working.InboxDeps>(deps, { backlogs: new Backlogs() }),
  ],
)
