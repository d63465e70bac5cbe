import type { ClusterHealth, HealthProblem } from '@base-kv/health'
import type { ApiError } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Badge, Hint, symbols } from '../components/basics.tsx'
import { bytes, number, plural } from '../format.ts'
import { revealControls } from '../keys.ts'
import { linkTo } from '../route.ts'
import { verdicts } from '../verdict.ts'
import { headline, ownFirst } from './headline.ts'

const tones = { critical: 'bad', warning: 'warn', info: 'info' } as const

export const UnknownHealth = ({ error }: { error: ApiError | undefined }) => (
  <section class="panel health muted" aria-label="Health">
    <div role="status">
      <h2>? Unknown</h2>
      <small>
        {useCluster().servedBy ?? 'The serving node'} cannot report the health of the cluster
        {error && `: ${error.message}`}. Other nodes may still be serving.
      </small>
    </div>
  </section>
)

export function Health({ health }: { health: ClusterHealth }) {
  const { status, faultTolerance, nodes, services } = health
  const { ranges, service } = useCluster()
  const problems = ownFirst(health.problems, service)
  const { tone, label } = verdicts[status]
  const members = nodes.filter(({ lifecycle }) => lifecycle !== 'decommissioned')
  // A partial sum would look like lost data.
  const isMeasured = ranges.every((range) => range.bytes !== null)
  const own = services.find(({ name }) => name === service)
  const hasOutage = own !== undefined && own.unavailableRanges + own.unservedSpans > 0
  const stats = {
    'Nodes up': `${members.filter(({ state }) => state === 'up').length} of ${members.length}`,
    'Failures tolerated': Math.max(0, faultTolerance),
    [`Ranges in ${service}`]: number(own?.ranges ?? ranges.length),
    // Ranges without a reachable replica cannot be counted, but each span of them has at least one.
    Unavailable: own ? `${number(own.unavailableRanges + own.unservedSpans)}${own.unservedSpans > 0 ? '+' : ''}` : '–',
    'Under-replicated': own ? number(own.underReplicatedRanges) : '–',
    [`Data in ${service}`]: bytes(isMeasured ? ranges.reduce((sum, range) => sum + (range.bytes ?? 0), 0) : null),
  }
  return (
    <section class={`panel health ${tone}`} aria-label="Health">
      <header>
        <div role="status">
          <h2>
            {symbols[tone]} {label}
          </h2>
          <small>{revealControls(headline(health, service))}</small>
        </div>
        <dl class="stats">
          {Object.entries(stats).map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd class={name === 'Unavailable' && hasOutage ? 'bad' : undefined}>{value}</dd>
            </div>
          ))}
        </dl>
      </header>
      {problems.length > 0 && (
        <ul class="list">
          {[...new Set(problems.map(({ code }) => code))].map((code) => (
            <ProblemGroup key={code} problems={problems.filter((problem) => problem.code === code)} />
          ))}
        </ul>
      )}
    </section>
  )
}

/** Each node is shown, because nodes are few and each needs its own action. Further ranges are folded. */
function ProblemGroup({ problems }: { problems: readonly HealthProblem[] }) {
  const [first] = problems
  if (!first) return null
  const shown = problems.filter((problem) => problem === first || (problem.node && !problem.range))
  const rest = problems.filter((problem) => !shown.includes(problem))
  return (
    <li>
      <span class="tag">
        <Badge tone={tones[first.severity]}>{first.severity}</Badge>
      </span>
      <div>
        {shown.map((problem) => (
          <Message key={problem.message} problem={problem} />
        ))}
        {[...new Set(shown.map(({ hint }) => hint))].map((hint) => (
          <Hint key={hint} text={hint} />
        ))}
        {rest.length > 0 && (
          <details>
            <summary>{plural(rest.length, 'similar problem')}</summary>
            {rest.map((problem, index) => (
              <Message key={index} problem={problem} />
            ))}
          </details>
        )}
      </div>
    </li>
  )
}

const Message = ({ problem: { message, service, range } }: { problem: HealthProblem }) => (
  <p>
    {range ? (
      <a class="quiet" href={linkTo('ranges', { store: service, range })}>
        {revealControls(message)}
      </a>
    ) : (
      revealControls(message)
    )}
  </p>
)
