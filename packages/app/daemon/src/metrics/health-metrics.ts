/** The health model of `base-kv status` and GET /cluster/health, as metrics. */
import { type ClusterHealth, type HealthProblem, healthSeverities } from '@base-kv/health'
import type { MetricFamily } from '@base-kv/http'
import { metric, ofEach, reading } from './builders.ts'

/** The metric has no severity, so a planned change would look like an outage. */
const isLeaderChange = ({ code, severity }: HealthProblem): boolean =>
  code === 'RangeUnavailable' && severity === 'info'

export const healthMetrics = ({
  services,
  nodes,
  problems,
  faultTolerance,
  machineFaultTolerance,
}: ClusterHealth): MetricFamily[] => [
  ...ofEach(new Map(services.map((service) => [service.name, service])), [
    [
      'base_kv_ranges_unavailable',
      'Ranges in the cluster that cannot serve, plus key spans with no reachable replica',
      ({ unavailableRanges, unservedSpans }) => unavailableRanges + unservedSpans,
    ],
    [
      'base_kv_ranges_under_replicated',
      'Ranges in the cluster with too few live voters',
      ({ underReplicatedRanges }) => underReplicatedRanges,
    ],
  ]),
  metric('base_kv_fault_tolerance_nodes', 'Further node failures that every range can survive', faultTolerance),
  metric(
    'base_kv_fault_tolerance_machines',
    'The same for machines; a node without node.machine is a machine of its own',
    machineFaultTolerance ?? faultTolerance,
  ),
  {
    name: 'base_kv_member_degraded',
    about: '1 while this member answers, but has a slow or stalled disk, a slow link, or lags',
    readings: nodes.map(({ name }) =>
      reading({ member: name }, Number(problems.some(({ code, node }) => code === 'NodeDegraded' && node === name))),
    ),
  },
  {
    name: 'base_kv_health_problem',
    about: '1 while the cluster has a health problem with this code',
    readings: Object.keys(healthSeverities).map((code) =>
      reading({ code }, Number(problems.some((problem) => problem.code === code && !isLeaderChange(problem)))),
    ),
  },
]
