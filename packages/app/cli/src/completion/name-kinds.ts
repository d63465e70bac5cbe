/** Which options and arguments take a name that only the cluster knows. */
import type { Command, Option } from 'commander'
import { placeholderOf } from '../command.ts'
import { pathOf } from '../help.ts'

/** A process is a node or broker of the local cluster. */
export type NameKind = 'node' | 'balancer' | 'process' | 'processOrLeader'

export function namesOfOption(option: Option): NameKind | undefined {
  const placeholder = placeholderOf(option)
  if (placeholder === 'balancer') return 'balancer'
  const isNode =
    /^(?:node|store)$/.test(placeholder) || /^--(?:voters|learners|lost|lose-node)$/.test(option.long ?? '')
  return isNode ? 'node' : undefined
}

/** For the first argument. */
export function namesOfArgument(command: Command): NameKind | undefined {
  const usage = `${pathOf(command)} ${command.registeredArguments[0]?.name()}`
  if (usage.endsWith(' balancer')) return 'balancer'
  if (/^node \S+ names?$/.test(usage)) return 'node'
  if (/^cluster (?:start|wipe|remove) node$/.test(usage)) return 'process'
  return /^cluster (?!add )\S+ node$/.test(usage) ? 'processOrLeader' : undefined
}
