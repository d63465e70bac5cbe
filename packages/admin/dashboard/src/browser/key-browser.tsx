import { useState } from 'preact/hooks'
import { useAction, usePoll } from '../api/hooks.ts'
import { keyPath, type KeyPage, previousStart, readPage } from '../api/key-requests.ts'
import { useWatch } from '../api/use-watch.ts'
import { Badge, Empty, ErrorNote, Key, Loaded, Panel } from '../components/basics.tsx'
import { duration } from '../format.ts'
import { keyBytes } from '../keys.ts'
import { linkWith, type Route, setParams } from '../route.ts'
import { KeyDetail } from './key-detail.tsx'
import { KeyEditor } from './key-editor.tsx'

/** Between changes, this keeps the time left current, and stands in for a watch that is down. */
const POLL_MS = 5_000

export function KeyBrowser({ params: { prefix = '', start = '', key = '' } }: Pick<Route, 'params'>) {
  const [changes] = useState(() => new EventTarget())
  const [isCreating, setIsCreating] = useState(false)
  const page = usePoll<KeyPage>(keyPath('kv', { prefix, start }), POLL_MS, {
    read: () => readPage(prefix, start),
    changes,
  })
  // Only the keys on this page: a watch delivers every value that is written in its span.
  const isLive = useWatch(page.data ? { prefix, start, end: page.data.next } : null, changes)
  const back = useAction()
  const next = page.data?.next
  return (
    <div class={key ? 'with-detail wide' : ''}>
      {key && <KeyDetail key={key} name={key} />}
      <Panel
        title="Keys"
        aside={page.data && <Badge tone={isLive ? 'good' : 'muted'}>{isLive ? 'live updates' : 'polling'}</Badge>}
      >
        <div class="row">
          <input
            class="grow"
            type="search"
            aria-label="Prefix"
            placeholder="Prefix: text, hex:… or base64:…"
            spellcheck={false}
            value={prefix}
            onInput={(event) => setParams({ prefix: event.currentTarget.value, start: '' })}
          />
          <button onClick={() => setIsCreating(true)}>New key…</button>
        </div>
        {keyBytes(prefix) === undefined ? (
          <Empty>This is not valid hex or base64.</Empty>
        ) : (
          <Loaded polled={page}>
            {({ items }) =>
              items.length > 0 ? (
                <KeyTable items={items} selected={key} />
              ) : (
                <Empty>{start ? 'No more keys.' : prefix ? 'No key has this prefix.' : 'kv.store has no keys.'}</Empty>
              )
            }
          </Loaded>
        )}
        <ErrorNote error={back.error} />
        {(start || next) && (
          <nav class="row end" aria-label="Pages">
            <button
              disabled={!start}
              onClick={() => back.run(async () => setParams({ start: await previousStart(prefix, start) }))}
            >
              Previous
            </button>
            <button disabled={!next} onClick={() => setParams({ start: next })}>
              Next
            </button>
          </nav>
        )}
      </Panel>
      {isCreating && (
        <KeyEditor
          name={prefix}
          entry={null}
          onSaved={(name) => {
            setParams({ key: name })
            changes.dispatchEvent(new Event('change'))
          }}
          onClose={() => setIsCreating(false)}
        />
      )}
    </div>
  )
}

const KeyTable = ({ items, selected }: { items: KeyPage['items']; selected: string }) => (
  <div class="scroll key-list">
    <table>
      <thead>
        <tr>
          <th>Key</th>
          <th class="number">Expires</th>
          <th class="number">Revision</th>
        </tr>
      </thead>
      <tbody>
        {items.map(({ key, revision, ttlMs, lease }) => (
          <tr key={key} aria-current={key === selected}>
            <th scope="row">
              <a href={linkWith({ key })}>
                <Key value={key} charsMax={120} />
              </a>
            </th>
            <td class="number">{lease ? 'with lease' : ttlMs === undefined ? '–' : `in ${duration(ttlMs)}`}</td>
            <td class="number">{revision ?? '–'}</td>
          </tr>
        ))}
      </tbody>
    </table>
  </div>
)
