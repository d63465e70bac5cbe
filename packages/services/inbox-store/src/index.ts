/** The released API of this package. The list does not grow. */
export { type DroppedMessages, inboxDefaults, type InboxDefaults, type InboxOptions, inboxService } from './internal.ts'
export { InboxCoprocessor, type InboxDeps } from './released.ts'
