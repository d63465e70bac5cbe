/** Decides `can-stop`. Only the nodes' own answers can approve a stop; what else is known makes a refusal truthful. */
import { type ClusterObservation, repairHint, servicesOf, stopHint, stopObstacles } from '@base-kv/client/internal'
import type { StopCheck } from '@base-kv/http/internal'

export interface StopEvidence {
  /** From the nodes that answered the check. */
  readonly answers: ClusterObservation
  /** The same, with the stores that are known from gossip to run. */
  readonly withRunning: ClusterObservation
  /** The stores that did not answer, but that gossip or an open connection shows to be running. */
  readonly silent: readonly { readonly node: string; readonly service: string }[]
}

/** @param drained the other drained nodes of the same machines, which count as stopped */
export function judgeStop(asked: readonly string[], drained: readonly string[], evidence: StopEvidence): StopCheck {
  const check = judge(asked, drained, evidence)
  if (drained.length === 0 || check.reasons.length === 0 || stopObstacles(evidence.answers, asked).length > 0)
    return { ...check, ...(drained.length > 0 && { alsoStopped: [...drained] }) }
  const names = drained.join(', ')
  const hint = `drained nodes of the same machine count as stopped: ${names}; undrain them to stop ${asked.join(', ')} alone, or wait until the balancers have spread the voters across machines`
  return { reasons: check.reasons, hint, alsoStopped: [...drained] }
}

function judge(asked: readonly string[], drained: readonly string[], evidence: StopEvidence): StopCheck {
  const { answers, withRunning } = evidence
  const nodes = [...asked, ...drained]
  const reasons = stopObstacles(answers, nodes)
  if (reasons.length === 0) return { reasons }
  const services = new Set(servicesOf(withRunning, nodes).map(({ name }) => name))
  const silent = [
    ...new Set(evidence.silent.flatMap(({ node, service }) => (services.has(service) ? node : []))),
  ].sort()
  const confirmed = stopObstacles(withRunning, nodes)
  const step = repairHint(withRunning, nodes) ?? 'retry'
  const askAnother = `the contacted node got no answer from a running one, so ask another; ${step}`
  if (confirmed.length === 0) {
    // The pre-stop hook of the Helm chart waits if it finds "would lose its quorum".
    const reason = `no answer from ${silent.join(', ')}, without which a range would lose its quorum`
    return { reasons: [reason], hint: askAnother }
  }
  // Nodes that did not answer may form a quorum that the contacted node cannot see.
  const isCertain = silent.length === 0 && asked.every((name) => answers.stores.some(({ node }) => node === name))
  return { reasons: confirmed, hint: stopHint(withRunning, nodes, confirmed, isCertain) }
}
