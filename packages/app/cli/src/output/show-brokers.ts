import { formatDuration } from '@base-kv/base'
import type { MqttOverview } from '../mqtt-overview.ts'
import type { Screen } from './print.ts'
import { table } from './table.ts'

export const brokersTable = (brokers: MqttOverview['brokers'], screen: Screen | null): string =>
  table(
    ['BROKER', 'TENANT', 'STATE', 'CLIENTS', 'HEARTBEAT', 'VERSION', 'LISTENERS'],
    brokers.map(({ id, tenant, state, clients, heartbeatAgeMs, version, listeners }) => [
      id,
      tenant,
      state,
      state === 'up' ? clients : undefined,
      `${formatDuration(heartbeatAgeMs)} ago`,
      version,
      listeners.join(' '),
    ]),
    { screen, optional: ['VERSION', 'LISTENERS'] },
  )

export const tenantsTable = (tenants: MqttOverview['tenants']): string =>
  table(
    ['TENANT', 'SESSIONS', 'RETAINED TOPICS'],
    tenants.map(({ tenant, sessions, retainedTopics }) => [tenant, showCount(sessions), showCount(retainedTopics)]),
  )

const showCount = ({ count, isComplete }: MqttOverview['tenants'][number]['sessions']): string =>
  isComplete ? String(count) : count > 0 ? `at least ${count}` : 'unknown'
