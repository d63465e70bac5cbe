/** Decides `can-stop`. Only the nodes' own answers can approve a stop; what else is known makes a refusal truthful. */
import {
  type ClusterObservation,
  isOnlyMoving,
  type NextStep,
  repairStep,
  servicesOf,
  type StopObstacle,
  stopObstacles,
  stopStep,
} from '@base-kv/health'
import type { StopCheck } from '@base-kv/http'
import { ambiguousNames, RENAME_HINT } from './related-nodes.ts'

export interface StopEvidence {
  /** From the nodes that answered the check. */
  readonly answers: ClusterObservation
  /** The same, with the stores that are known from gossip to run. */
  readonly withRunning: ClusterObservation
  /** The same, with all stores that gossip has not declared dead. */
  readonly withLive: ClusterObservation
  /** The stores that did not answer, but that gossip or an open connection shows to be running. */
  readonly silent: readonly { readonly node: string; readonly service: string }[]
}

const SPREAD_STEP = 'move a voter; `base-kv balancer why` shows whether the balancers will'

/** The nodes that count as stopped, although the caller has not named them. */
export interface AlsoStopped {
  /** One `node start` runs them together with a named node. */
  readonly supervised: readonly string[]
  /** The remaining drained nodes of the same machines. */
  readonly drained: readonly string[]
}

export function judgeStop(
  asked: readonly string[],
  { supervised, drained }: AlsoStopped,
  evidence: StopEvidence,
): StopCheck {
  const alsoStopped = [...supervised, ...drained].sort()
  const check = judge(asked, alsoStopped, evidence)
  const step = check.reasons.length > 0 && stepForRelated(asked, { supervised, drained }, evidence)
  return { ...(step ? { reasons: check.reasons, ...step } : check), ...(alsoStopped.length > 0 && { alsoStopped }) }
}

/** The next step, if a refusal is due to nodes that the caller has not named. */
function stepForRelated(
  asked: readonly string[],
  { supervised, drained }: AlsoStopped,
  evidence: StopEvidence,
): NextStep | null {
  const stopping = [...asked, ...supervised]
  const [ambiguity] = ambiguousNames(evidence.answers, stopping)
  if (ambiguity) return { hint: `${ambiguity}, and all count as stopped; ${RENAME_HINT}` }
  const maySpare = (nodes: readonly string[]): boolean => stopObstacles(evidence.answers, nodes).length === 0
  if (drained.length > 0 && maySpare(stopping)) {
    const hint = `drained nodes of the same machine count as stopped: ${drained.join(', ')}; undrain them to stop ${stopping.join(', ')} alone, or ${SPREAD_STEP}`
    return { hint }
  }
  if (supervised.length === 0 || !maySpare(asked)) return null
  const step = repairStep(evidence.withRunning, stopping) ?? { hint: SPREAD_STEP }
  return { ...step, hint: `stopping the service also stops ${supervised.join(', ')}; ${step.hint}` }
}

const textsOf = (obstacles: readonly StopObstacle[]): string[] => obstacles.map(({ text }) => text)

function judge(asked: readonly string[], others: readonly string[], evidence: StopEvidence): StopCheck {
  const { answers, withRunning, withLive } = evidence
  const nodes = [...asked, ...others]
  const reasons = textsOf(stopObstacles(answers, nodes))
  // Without a node that did not answer, a range can seem to refuse writes already, so that the stop would change nothing.
  const hidden = stopObstacles(withLive, nodes).filter(({ cause }) => cause === 'lowDisk')
  if (reasons.length === 0 && hidden.length > 0)
    return { reasons: textsOf(hidden), ...stopStep(withLive, nodes, hidden, false) }
  if (reasons.length === 0) return { reasons }
  const services = new Set(servicesOf(withRunning, nodes).map(({ name }) => name))
  const silent = [
    ...new Set(evidence.silent.flatMap(({ node, service }) => (services.has(service) ? node : []))),
  ].sort()
  const confirmed = stopObstacles(withRunning, nodes)
  const step = repairStep(withRunning, nodes)
  if (confirmed.length === 0) {
    const names = silent.join(', ')
    // The pre-stop hook of the Helm chart waits if it finds "would lose its quorum".
    const reason = `no answer from ${names}, without which a range would lose its quorum`
    const hint = `the contacted node cannot open a new connection to ${names}; if asking another node does not help, look for certificate errors in their logs, and check the firewall`
    return { reasons: [reason], ...step, hint: step ? `${hint}; ${step.hint}` : hint }
  }
  if (
    !step &&
    !isOnlyMoving(confirmed) &&
    asked.length > 1 &&
    asked.every((node) => stopObstacles(answers, node).length === 0)
  )
    return {
      reasons: textsOf(confirmed),
      hint: `together these nodes have too many voters of a range; stop fewer at a time, or ${SPREAD_STEP}`,
    }
  // Nodes that did not answer may form a quorum that the contacted node cannot see.
  const isCertain = silent.length === 0 && asked.every((name) => answers.stores.some(({ node }) => node === name))
  return { reasons: textsOf(confirmed), ...stopStep(withRunning, nodes, confirmed, isCertain) }
}
