/** The health problems that only the affected node can see. It reports them to the others through gossip. */
import type { X509Certificate } from 'node:crypto'
import type { KvError } from '@base-kv/base'
import { EXPIRY_NEAR_MS } from '@base-kv/process'
import { type HealthProblem, healthProblem } from '@base-kv/health'
import type { GossipFault } from '@base-kv/overlay'
import { describeCertificate, expiryMsOf, firstToExpire } from '@base-kv/rpc'
import type { LoadFailure } from '../security/node-security.ts'
import type { FailedConnection } from './connection-checks.ts'

/** A CA that was created together with its certificate expires a moment before it. */
const SAME_EXPIRY_MS = 3_600_000

/**
 * A short-lived certificate is always close to its expiry, and is renewed automatically. So it is a warning only in the last
 * quarter of its life, or if it is a CA that its leaf would outlast.
 * @param chain from the leaf upwards
 */
export function expiryProblems(
  node: string,
  setting: string,
  chain: readonly X509Certificate[],
  nowMs: number,
): HealthProblem[] {
  const [leaf] = chain
  const first = firstToExpire(chain)
  if (!leaf || !first) return []
  const expiryMs = expiryMsOf(first)
  if (expiryMs - nowMs >= EXPIRY_NEAR_MS) return []
  const isLate = expiryMs - nowMs < (expiryMs - Date.parse(first.validFrom)) / 4
  const severity = isLate || expiryMsOf(leaf) - expiryMs > SAME_EXPIRY_MS ? 'warning' : 'info'
  const what = first === leaf ? 'the certificate' : `the CA "${describeCertificate(first)}" of the certificate`
  const when = `${expiryMs <= nowMs ? 'expired' : 'expires'} at ${new Date(expiryMs).toISOString()}`
  return [healthProblem('CertificateExpiring', `node ${node}: ${what} in ${setting} ${when}`, { node, severity })]
}

export const loadProblem = (node: string, { what, reason, isHarmless, hint }: LoadFailure): HealthProblem =>
  healthProblem('CannotReload', `node ${node} cannot load ${what}: ${reason}`, {
    node,
    severity: isHarmless ? 'info' : 'warning',
    ...(hint && { hint }),
  })

export function connectionProblem(node: string, { node: peer, error, isConnected }: FailedConnection): HealthProblem {
  const message = isConnected
    ? `node ${node} could not reconnect to ${peer}, although its open connection works: ${error.message}`
    : `node ${node} cannot connect to ${peer}: ${error.message}`
  const hint = hintOf(error) + (isConnected ? '; stop no node until it is repaired' : '')
  return healthProblem('CannotConnect', message, { node, hint })
}

export function gossipProblem(node: string, fault: GossipFault): HealthProblem {
  const { address } = fault
  const problem = (message: string, details: Partial<HealthProblem>): HealthProblem =>
    healthProblem('CannotConnect', `node ${node} ${message}`, { node, ...details })
  switch (fault.cause) {
    case 'secret':
      return problem(`and the node at ${address} have a different cluster.secret`, {
        hint: 'set the same cluster.secret on every node, and restart those that you change',
      })
    case 'udp':
      return problem(`reaches ${address} over TCP, but gossip over UDP is blocked`, {
        hint: 'allow UDP in both directions on the port of rpc.bind, also in firewalls and published container ports',
      })
    case 'connection':
      // A proxy in front of a stopped node also closes connections.
      return problem(`cannot connect to ${address}: ${fault.error.message}`, {
        hint: hintOf(fault.error),
        severity: fault.error.code === 'Unreachable' ? 'info' : 'warning',
      })
  }
}

const hintOf = ({ code }: KvError): string =>
  code === 'Unreachable'
    ? 'check that both nodes use TLS and trust the CA of the other certificate, and check the firewall; the log of the other node says why it refuses a certificate'
    : 'every node needs a valid certificate from a CA that the others have in tls.ca, and with access control the role node in their auth.file'
