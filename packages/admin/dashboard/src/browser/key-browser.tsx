import { useState } from 'preact/hooks'
import { useAction, usePoll } from '../api/hooks.ts'
import { keyPath, type KeyPage, previousStart, readPage } from '../api/key-requests.ts'
import { Empty, ErrorNote, Loaded, Panel } from '../components/basics.tsx'
import { time } from '../format.ts'
import { keyBytes } from '../keys.ts'
import { linkWith, type Route, setParams } from '../route.ts'
import { DeniedKeys } from './denied.tsx'
import { KeyDetail } from './key-detail.tsx'
import { KeyEditor } from './key-editor.tsx'
import { KeyName } from './key-name.tsx'
import { foldersOf } from './key-names.ts'
import { KeyTable } from './key-table.tsx'
import { useSizes } from './use-sizes.ts'

/**
 * The view polls. A watch would hold one of the six connections that a browser has for all its windows, and deliver
 * every value that is written in any listed folder.
 */
const POLL_MS = 2_000

export function KeyBrowser({ params: { prefix = '', start = '', key = '' } }: Pick<Route, 'params'>) {
  const [changes] = useState(() => new EventTarget())
  const [isCreating, setIsCreating] = useState(false)
  const page = usePoll<KeyPage>(keyPath('kv', { prefix, start }), POLL_MS, {
    read: () => readPage(prefix, start),
    changes,
  })
  const { measured, measure } = useSizes(prefix, start, page.data)
  const refresh = () => {
    changes.dispatchEvent(new Event('change'))
    measure()
  }
  const back = useAction()
  const next = page.data?.next
  return (
    <div class={key ? 'with-detail wide' : ''}>
      {key && <KeyDetail key={key} name={key} onChange={refresh} />}
      <Panel
        title="Keys"
        aside={
          <div class="row">
            {measured && <small>Counts and sizes as of {time(measured.atMs)}</small>}
            <button onClick={refresh}>Refresh</button>
          </div>
        }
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
        <Breadcrumbs prefix={prefix} />
        {keyBytes(prefix) === undefined ? (
          <Empty>This is not valid hex or base64.</Empty>
        ) : page.error?.status === 403 ? (
          <DeniedKeys error={page.error} />
        ) : (
          <Loaded polled={page}>
            {({ rows }) =>
              rows.length > 0 ? (
                <KeyTable prefix={prefix} rows={rows} measured={measured?.rows ?? []} selected={key} />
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
            refresh()
          }}
          onClose={() => setIsCreating(false)}
        />
      )}
    </div>
  )
}

const Breadcrumbs = ({ prefix }: { prefix: string }) => (
  <nav class="breadcrumbs" aria-label="Folders">
    <a href={linkWith({ prefix: '', start: '' })}>All keys</a>
    {foldersOf(prefix).map((folder) => (
      <a key={folder.prefix} href={linkWith({ prefix: folder.prefix, start: '' })}>
        <KeyName name={folder.name} charsMax={40} />
      </a>
    ))}
  </nav>
)
