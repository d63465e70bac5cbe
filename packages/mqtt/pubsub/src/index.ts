/** mqtt/pubsub: best-effort publish/subscribe. Start with live-hub.ts. */
export * from './live-hub.ts'
export * from './broker-monitor.ts'
export type { BrokerQuestions } from './broker-questions.ts'
export type { KnownBroker } from './broker-table.ts'
