import { formatDuration } from '@base-kv/base'
import type { ComponentChildren } from 'preact'
import { useState } from 'preact/hooks'
import { usePoll } from '../api/hooks.ts'
import { deleteEntry, type Entry, readEntry } from '../api/key-requests.ts'
import { ApiError } from '../api/request.ts'
import { Empty, Loaded, Panel } from '../components/basics.tsx'
import { Confirm } from '../components/confirm.tsx'
import { useCloseLink } from '../components/use-close-link.ts'
import { searchForKey } from '../range-ids.ts'
import { linkTo, linkWith } from '../route.ts'
import { KeyEditor } from './key-editor.tsx'
import { KeyName } from './key-name.tsx'
import { Value } from './value.tsx'

const POLL_MS = 1_000

export function KeyDetail({ name, onChange }: { name: string; onChange(): void }) {
  const [changes] = useState(() => new EventTarget())
  const polled = usePoll<Entry | null>(name, POLL_MS, { read: (known) => readEntry(name, known), changes })
  const close = useCloseLink()
  // Holds the entry as it was when the dialog opened: a live update must not change the revision that is checked.
  const [dialog, setDialog] = useState<ComponentChildren>(null)
  const onClose = () => {
    setDialog(null)
    changes.dispatchEvent(new Event('change'))
    onChange()
  }
  return (
    <Panel
      title="Key"
      aside={
        <a ref={close} href={linkWith({ key: '' })}>
          Close
        </a>
      }
    >
      <KeyName name={name} charsMax={400} />
      <Loaded polled={polled}>
        {(entry) =>
          entry === null ? (
            <Empty>This key does not exist.</Empty>
          ) : (
            <>
              <Facts entry={entry} />
              <Value notation={entry.value ?? ''} />
              <div class="row">
                <button onClick={() => setDialog(<KeyEditor name={name} entry={entry} onClose={onClose} />)}>
                  Edit…
                </button>
                <button onClick={() => setDialog(<Delete entry={entry} onClose={onClose} />)}>Delete…</button>
                <a href={linkTo('ranges', { store: 'kv.store', key: searchForKey(name) })}>Find its range</a>
              </div>
            </>
          )
        }
      </Loaded>
      {dialog}
    </Panel>
  )
}

const Facts = ({ entry: { revision, ttlMs, lease } }: { entry: Entry }) => (
  <dl class="facts">
    <dt>Revision</dt>
    <dd>{revision}</dd>
    <dt>Expires</dt>
    <dd>
      {lease ? (
        <>
          with the lease{' '}
          <a href={linkWith({ key: lease.key })}>
            <KeyName name={lease.key} />
          </a>
        </>
      ) : ttlMs === undefined ? (
        'never'
      ) : (
        `in ${formatDuration(ttlMs)}`
      )}
    </dd>
  </dl>
)

function Delete({ entry, onClose }: { entry: Entry; onClose(): void }) {
  const action = () =>
    deleteEntry(entry).catch((error: ApiError) => {
      if (error.status !== 412) throw error
      throw new ApiError(412, {
        detail: 'conflict: the key has changed or is gone, so nothing was deleted',
        hint: 'cancel to see its current value',
      })
    })
  return (
    <Confirm title="Delete key" verb="Delete" action={action} onClose={onClose}>
      <p>
        Delete <KeyName name={entry.key} charsMax={200} />? This cannot be undone.
      </p>
      {entry.ttlMs !== undefined && <small>If this key is a lease, the keys attached to it are deleted too.</small>}
    </Confirm>
  )
}
