// @ts-check
// Usage: read-zone.mjs TOKEN_FILE ZONE_FILE
// Writes the zone label of this pod's machine, or nothing if it has none. After a failure, the kubelet runs it again.
import { readFileSync, writeFileSync } from 'node:fs'

const TIMEOUT_MS = 30_000
const [tokenFile = '', zoneFile = ''] = process.argv.slice(2)
const { KUBERNETES_SERVICE_HOST: host = '', KUBERNETES_SERVICE_PORT: port, MACHINE: machine } = process.env

const response = await fetch(`https://${host.includes(':') ? `[${host}]` : host}:${port}/api/v1/nodes/${machine}`, {
  headers: { authorization: `Bearer ${readFileSync(tokenFile, 'utf8').trim()}` },
  signal: AbortSignal.timeout(TIMEOUT_MS),
})
if (!response.ok) throw new Error(`cannot read the node ${machine}: ${response.status} ${await response.text()}`)
const { metadata } = /** @type {{ metadata: { labels?: Record<string, string> } }} */ (await response.json())
writeFileSync(zoneFile, metadata.labels?.['topology.kubernetes.io/zone'] ?? '')
