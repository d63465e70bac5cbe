/** The rules of the built-in balancers whose values do not apply, and what applies instead. */
import { formatSize } from '@base-kv/base'
import type { RuleView } from '@base-kv/runtime/internal'
import { copysetModes } from './placement/copysets.ts'

/** By rule name; undefined for a rule that applies. */
type Reasons = Readonly<Record<string, string | undefined>>

export function inactiveReplicaRules({ rules }: RuleView): Reasons {
  if (rules.copysets === copysetModes.off) return {}
  if (rules.learnersPerRange !== 0) return { copysets: 'not used with learners' }
  return rules.votersPerRange === 1 ? { copysets: 'not used with one voter' } : {}
}

export function inactiveSplitRules({ defaultedRules }: RuleView): Reasons {
  const isDefault = (rule: string): boolean => defaultedRules?.has(rule) === true
  return {
    maxSizePerRange: isDefault('maxSizePerRange') ? 'the default depends on the nodes and their data' : undefined,
    maxLoadPerRange:
      isDefault('maxLoadPerRange') && !isDefault('maxIODensityPerRange')
        ? 'replaced by maxIODensityPerRange'
        : undefined,
  }
}

export const inactiveMergeRules = ({ rules, splitSizeBytes }: RuleView): Reasons =>
  splitSizeBytes && splitSizeBytes / 2 < (rules.maxSizeToMerge ?? 0)
    ? { maxSizeToMerge: `limited to ${formatSize(splitSizeBytes / 2)} by maxSizePerRange` }
    : {}
