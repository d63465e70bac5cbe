/** The broker's HTTP endpoints: liveness, readiness and metrics. They are read-only and need no credentials. */
import { createServer, type IncomingMessage, type Server } from 'node:http'
import { hostname } from 'node:os'
import { isForeignHost } from '@base-kv/access'

const CONNECTIONS_MAX = 64
const IDLE_MS = 10_000

export interface AdminDeps {
  readonly id: string
  /** @returns why the broker cannot serve clients, or null */
  problem(): Promise<string | null>
  metrics(namesClients: boolean): Promise<{ readonly type: string; readonly body: string }>
}

interface Reply {
  readonly status: number
  readonly type: string
  readonly body: string
}

const json = (status: number, value: object): Reply => ({
  status,
  type: 'application/json',
  body: `${JSON.stringify(value)}\n`,
})

export function createAdminServer(deps: AdminDeps): Server {
  const { id } = deps
  const answer = async ({ method, url, headers }: IncomingMessage): Promise<Reply> => {
    const path = url?.split('?')[0]
    if (method !== 'GET' && method !== 'HEAD') return json(405, { detail: 'use GET' })
    if (path === '/healthz') return json(200, { id })
    if (path === '/metrics') {
      const mayBeWebPage = isForeignHost(headers.host, [hostname()])
      return { status: 200, ...(await deps.metrics(!mayBeWebPage)) }
    }
    if (path !== '/readyz') return json(404, { detail: 'the paths are /healthz, /readyz and /metrics' })
    const detail = await deps.problem()
    return detail === null ? json(200, { id, ready: true }) : json(503, { id, ready: false, detail })
  }
  const server = createServer((request, response) => {
    answer(request).then(
      ({ status, type, body }) => response.writeHead(status, { 'content-type': type, allow: 'GET, HEAD' }).end(body),
      () => response.writeHead(500).end(),
    )
  })
  server.maxConnections = CONNECTIONS_MAX
  return server.setTimeout(IDLE_MS)
}
