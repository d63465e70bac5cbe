/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  type DroppedMessages, InboxCoprocessor, inboxDefaults, type InboxDefaults, type InboxDeps, type InboxOptions,
  inboxService,
} from './internal.ts'
