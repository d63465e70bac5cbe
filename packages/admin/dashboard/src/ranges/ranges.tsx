import type { ReplicaLag } from '@base-kv/history'
import { usePoll } from '../api/hooks.ts'
import { storePath } from '../api/request.ts'
import { useCluster } from '../cluster.ts'
import { Empty, Panel, Select } from '../components/basics.tsx'
import { number, plural } from '../format.ts'
import { keyBytes } from '../keys.ts'
import { looksLikeRangeId } from '../range-ids.ts'
import { type Route, setParams } from '../route.ts'
import { Grid, GridLegend } from './grid.tsx'
import { RangeDetail } from './range-detail.tsx'
import { selectRanges } from './select-ranges.ts'

const PAGE_ROWS = 50

export function Ranges({ params }: Pick<Route, 'params'>) {
  const cluster = useCluster()
  const { data: lags = [] } = usePoll<ReplicaLag[]>(storePath(cluster.service, 'lag'), 2_000)
  const { key = '', range = '' } = params
  const selected = cluster.rangesById.get(range)?.id ?? range
  const rows = selectRanges(cluster, params)
  const pages = Math.max(1, Math.ceil(rows.length / PAGE_ROWS))
  const pageOfSelected = Math.floor(rows.findIndex(({ id }) => id === selected) / PAGE_ROWS) + 1
  const page = Math.max(1, Math.min(pages, Number.parseInt(params.page ?? '') || pageOfSelected))
  const filter = (name: string) => ({
    value: params[name] ?? '',
    onChange: (value: string) => setParams({ [name]: value, key: '', page: '1' }),
  })
  const count = `${rows.length < cluster.ranges.length ? `${number(rows.length)} of ` : ''}${plural(cluster.ranges.length, 'range')}`
  return (
    <div class={selected ? 'with-detail' : ''}>
      {selected && <RangeDetail key={range} id={selected} />}
      <Panel title="Placement" aside={<small role="status">{count}</small>}>
        <div class="row">
          <input
            class="grow"
            type="search"
            aria-label="Search by key or range ID"
            placeholder="Key, hex:…, base64:… or range ID"
            spellcheck={false}
            value={key}
            onInput={(event) => setParams({ key: event.currentTarget.value })}
          />
          <Select
            label="Node"
            {...filter('node')}
            options={[['', 'all'], ...cluster.nodes.map(({ name }) => [name, name] as const)]}
          />
          <Select
            label="Show"
            {...filter('show')}
            options={[
              ['', 'all'],
              ['problems', 'with failures'],
            ]}
          />
          <Select
            label="Sort by"
            {...filter('sort')}
            options={[
              ['', 'key'],
              ['load', 'load'],
              ['bytes', 'size'],
            ]}
          />
        </div>
        {looksLikeRangeId(key) && !cluster.rangesById.has(key) && (
          <p class="note muted">No range has the ID {key}, so the search treats it as a key.</p>
        )}
        {rows.length > 0 ? (
          <Grid
            key={page}
            rows={rows.slice((page - 1) * PAGE_ROWS, page * PAGE_ROWS)}
            lags={lags}
            selected={selected}
          />
        ) : (
          <Empty>{emptyReason(cluster.ranges.length, key)}</Empty>
        )}
        <div class="row">
          <GridLegend />
          {pages > 1 && (
            <nav class="row" aria-label="Pages">
              <button disabled={page === 1} onClick={() => setParams({ page: String(page - 1) })}>
                Previous
              </button>
              <span>
                Page {page} of {pages}
              </span>
              <button disabled={page === pages} onClick={() => setParams({ page: String(page + 1) })}>
                Next
              </button>
            </nav>
          )}
        </div>
      </Panel>
    </div>
  )
}

function emptyReason(rangeCount: number, key: string): string {
  if (rangeCount === 0) return 'No reachable node has a range of this service.'
  if (key === '') return 'No range matches these filters.'
  return keyBytes(key) === undefined ? 'This is not valid hex or base64.' : 'No reachable replica holds this key.'
}
