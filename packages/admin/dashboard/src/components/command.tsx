import { shortRangeId } from '@base-kv/base'
import type { Command, DecisionHistory } from '../api/types.ts'
import { useCluster } from '../cluster.ts'
import { compareNames } from '../format.ts'
import { revealControls } from '../keys.ts'
import { linkTo } from '../route.ts'
import { Key } from './basics.tsx'

/** A range that no longer exists, or only in a projection, has no link. */
export function RangeLink({ id }: { id: string }) {
  const range = useCluster().rangesById.get(id)
  if (!range) return <span title={id}>{shortRangeId(id)}</span>
  const title = range.startKey === null ? 'The first range' : `Starts at ${revealControls(range.startKey)}`
  return (
    <a href={linkTo('ranges', { range: range.id })} title={title}>
      {shortRangeId(id)}
    </a>
  )
}

/** Quoted keys are matched so that they stay as they are. Ranges that share a short ID have their full IDs. */
const MENTION = /("[^"]*"|`[^`]*`|\b\d+_\d+\b|\br\d{1,8}\b)/

/** A balancer's reason, with links for the ranges that it mentions, and its commands as code. */
export function Reason({ text }: { text: string }) {
  const { rangesById } = useCluster()
  const parts = text.split(MENTION).map((part, index) => {
    if (rangesById.has(part)) return <RangeLink key={index} id={part} />
    return /^`.*`$/.test(part) ? <code key={index}>{revealControls(part.slice(1, -1))}</code> : revealControls(part)
  })
  return <>{parts}</>
}

export function CommandText({ command, nodeNames }: { command: Command; nodeNames?: DecisionHistory['nodeNames'] }) {
  const { nodes } = useCluster()
  const name = (id: string) =>
    nodes.find(({ store }) => store === id)?.name ?? nodeNames?.[id] ?? `unknown node (${id.slice(0, 8)})`
  const names = (ids: readonly string[]) => ids.map(name).sort(compareNames).join(', ')
  const range = (
    <>
      range <RangeLink id={command.range} />
    </>
  )
  const { key = '', target = '', voters = [], learners = [] } = command
  switch (command.kind) {
    case 'split':
      return (
        <>
          Split {range} at <Key value={key} />
        </>
      )
    case 'merge':
      return (
        <>
          Merge {range} with {command.right ? <RangeLink id={command.right.range} /> : 'the next range'}
        </>
      )
    case 'transferLeader':
      return (
        <>
          Transfer leadership of {range} to {name(target)}
        </>
      )
    case 'changeReplicas':
      return (
        <>
          Place {range} on {names(voters)}
          {learners.length > 0 && `; learners: ${names(learners)}`}
        </>
      )
  }
}
