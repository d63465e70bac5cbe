import { formatDuration } from '@base-kv/base'
import { useState } from 'preact/hooks'
import type { AdminResponses } from '@base-kv/http'
import { usePoll } from '../api/hooks.ts'
import { request } from '../api/request.ts'
import { Badge, Panel } from '../components/basics.tsx'
import { Confirm } from '../components/confirm.tsx'
import { number, plural } from '../format.ts'

type Broker = AdminResponses['GET /mqtt/brokers'][number]
type Tenant = AdminResponses['GET /mqtt/tenants'][number]

const tones = { up: 'good', down: 'bad', stopped: 'muted' } as const

/**
 * Absent from a cluster without brokers.
 * @param refreshOn changes with the health panel's broker warnings
 */
export function Brokers({ refreshOn }: { refreshOn: string }) {
  const { data: brokers = [], error } = usePoll<Broker[]>('mqtt/brokers', 2_000, { refreshOn })
  const [forgetting, setForgetting] = useState<Broker>()
  if (brokers.length === 0) return null
  const up = brokers.filter(({ state }) => state === 'up')
  const expected = brokers.filter(({ state }) => state !== 'stopped').length
  const clients = up.reduce((sum, broker) => sum + broker.clients, 0)
  const summary = `${number(up.length)} of ${number(expected)} up, ${plural(clients, 'client')}`
  return (
    <Panel title="MQTT brokers" aside={!error && <small>{summary}</small>}>
      <div class="scroll nodes brokers">
        <table>
          <thead>
            <tr>
              <th>Broker</th>
              <th>State</th>
              <th>Tenant</th>
              <th>Listeners</th>
              <th>Version</th>
              <th class="number">Clients</th>
              <th class="number">Heartbeat</th>
              <th aria-label="Actions" />
            </tr>
          </thead>
          <tbody>
            {brokers.map((broker) => (
              <tr key={`${broker.tenant}\n${broker.id}`}>
                <th scope="row">{broker.id}</th>
                <td>
                  <Badge tone={error ? 'muted' : tones[broker.state]}>{error ? 'unknown' : broker.state}</Badge>
                </td>
                <td data-label="Tenant">{broker.tenant}</td>
                <td class="listeners" data-label="Listeners">
                  {broker.listeners.join(', ')}
                </td>
                <td data-label="Version">{broker.version}</td>
                <td class="number" data-label="Clients">
                  {broker.state === 'up' && !error ? number(broker.clients) : '–'}
                </td>
                <td class="number" data-label="Heartbeat">
                  {error
                    ? '–'
                    : `${formatDuration(1_000 * Math.max(1, Math.round(broker.heartbeatAgeMs / 1_000)))} ago`}
                </td>
                <td class="number">
                  {broker.state !== 'up' && (
                    <button disabled={!!error} aria-label={`Forget ${broker.id}`} onClick={() => setForgetting(broker)}>
                      Forget…
                    </button>
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <Tenants />
      {forgetting && <Forget broker={forgetting} onClose={() => setForgetting(undefined)} />}
    </Panel>
  )
}

function Tenants() {
  const { data = [], error } = usePoll<Tenant[]>('mqtt/tenants', 5_000)
  if (error || data.length === 0) return null
  return (
    <ul class="tenants">
      {data.map(({ tenant, sessions, retainedTopics }) => (
        <li key={tenant}>
          Tenant <b>{tenant}</b>: {counted(sessions, 'persistent session')}, {counted(retainedTopics, 'retained topic')}
        </li>
      ))}
    </ul>
  )
}

const counted = ({ count, isComplete }: Tenant['sessions'], noun: string): string =>
  isComplete ? plural(count, noun) : count > 0 ? `at least ${plural(count, noun)}` : `${noun}s unknown`

const Forget = ({ broker: { id, tenant }, onClose }: { broker: Broker; onClose(): void }) => (
  <Confirm
    title={`Forget ${id}`}
    verb="Forget"
    action={() => request('DELETE', `mqtt/brokers?${new URLSearchParams({ broker: id, tenant })}`)}
    onClose={onClose}
  >
    <p>Remove this broker from the list, and clear its warning? Sessions stay, and it is listed again if it runs.</p>
  </Confirm>
)
