/** The inbox.store service: MQTT sessions, message queues and wills. Start with inbox-coprocessor.ts. */
export { Backlogs } from './backlogs.ts'
export * from './inbox-coprocessor.ts'
export * from './inbox-service.ts'
export type { DroppedMessages } from './message-commands.ts'
export { type InboxDefaults, inboxDefaults } from './session.ts'
