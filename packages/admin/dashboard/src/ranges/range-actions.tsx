import { shortRangeId } from '@base-kv/base'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import type { PlacedRange } from '@base-kv/history'
import { request, storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Key, Select } from '../components/basics.tsx'
import { Confirm } from '../components/confirm.tsx'
import { setParams } from '../route.ts'
import { useUnsavedEdit } from '../unsaved-edits.ts'

interface DialogProps {
  readonly range: PlacedRange
  change(operation: string, body: object): Promise<unknown>
  onClose(): void
}

export function RangeActions({ range }: { range: PlacedRange }) {
  const { service, ranges, nodes } = useCluster()
  // Holds the ranges as they were when the dialog opened: a live update must not change what the user confirms.
  const [dialog, setDialog] = useState<ComponentChildren>(null)
  const props: DialogProps = {
    range,
    change: (operation, body) => request('PUT', storePath(service, `range/${operation}`), { body }),
    onClose: () => setDialog(null),
  }
  const next = ranges.find(({ startKey }) => startKey !== null && startKey === range.endKey)
  const targets = nodes.flatMap(({ name, up, lifecycle }) =>
    up && lifecycle === 'active' && name !== range.leader && range.voters.includes(name) ? name : [],
  )
  return (
    <div class="row">
      <button disabled={!range.available} onClick={() => setDialog(<Split {...props} />)}>
        Split…
      </button>
      <button disabled={!range.available || !next} onClick={() => setDialog(next && <Merge {...props} next={next} />)}>
        Merge…
      </button>
      <button
        disabled={!range.available || targets.length === 0}
        onClick={() => setDialog(<Transfer {...props} targets={targets} />)}
      >
        Transfer leadership…
      </button>
      {range.endKey === null && ranges.length > 1 && (
        <small>Merge joins a range with the next one. To merge this last range, select the one before it.</small>
      )}
      {range.available && targets.length === 0 && (
        <small>No other voter is up and in service, so none can take the leadership.</small>
      )}
      {dialog}
    </div>
  )
}

const Span = ({ range }: { range: PlacedRange }) => (
  <>
    range {shortRangeId(range.id)} from <Key value={range.startKey} /> to <Key value={range.endKey} open="end" />
  </>
)

function Split({ range, change, onClose }: DialogProps) {
  const [key, setKey] = useState('')
  useUnsavedEdit(key !== '', 'range')
  return (
    <Confirm
      title="Split range"
      verb="Split"
      onClose={onClose}
      // A search could now find only the right half, while the selected range is the left one.
      action={() => change('split', { range: range.id, key }).then(() => setParams({ key: '', page: '' }))}
    >
      <p>
        Split <Span range={range} />? The new boundary is pinned, so the balancers will not undo it until the pin
        expires.
      </p>
      <label class="field">
        First key of the right half
        <input
          required
          spellcheck={false}
          placeholder="Text, hex:… or base64:…"
          value={key}
          onInput={(event) => setKey(event.currentTarget.value)}
        />
      </label>
    </Confirm>
  )
}

const Merge = ({ range, next, change, onClose }: DialogProps & { next: PlacedRange }) => (
  <Confirm
    title="Merge ranges"
    verb="Merge"
    onClose={onClose}
    action={() => change('merge', { left: range.id, right: next.id })}
  >
    <p>
      Merge <Span range={range} /> with <Span range={next} />?
    </p>
  </Confirm>
)

function Transfer({ range, targets, change, onClose }: DialogProps & { targets: readonly string[] }) {
  const [to, setTo] = useState(targets[0] ?? '')
  return (
    <Confirm
      title="Transfer leadership"
      verb="Transfer"
      onClose={onClose}
      action={() => change('transfer', { range: range.id, to })}
    >
      <p>
        {range.leader} leads <Span range={range} />. The new leader is pinned, so the balancers will leave it until the
        pin expires.
      </p>
      <Select label="New leader" value={to} options={targets.map((name) => [name, name])} onChange={setTo} />
    </Confirm>
  )
}
