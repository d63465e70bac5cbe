/** The work in progress whose length depends on the amount of data, from the statistics of the stores that do it. */

type Statistics = Readonly<Record<string, number>> | null

/** The fields of a store's descriptor that are needed, as they arrive on the wire. */
interface ReportingStore {
  readonly id?: string | null
  readonly name?: string | null
  readonly node?: string | null
  readonly statistics?: Statistics
  readonly ranges?: readonly { readonly id?: string | null; readonly statistics?: Statistics }[] | null
}

export interface DataWork {
  /** The same in every report of this work, also after it has started again. A copy's sender is no part of it. */
  readonly id: string
  readonly service: string
  readonly node: string
  readonly kind: 'received' | 'verified' | 'compacted'
  /** Null for a compaction. */
  readonly range: string | null
  /** Above zero. */
  readonly bytes: number
}

/** @param watched the ranges whose copies and verifications to list, or the compactions of whole stores */
export function dataWork(
  { nodes }: { readonly nodes: readonly { readonly store?: ReportingStore }[] },
  watched: readonly string[] | 'compactions',
): DataWork[] {
  return nodes.flatMap(({ store }) => {
    const work = (kind: DataWork['kind'], range: string | null, bytes: number | undefined): DataWork[] =>
      store && bytes
        ? [
            {
              id: `${store.id} ${kind} ${range}`,
              service: store.name ?? '',
              node: store.node ?? '',
              kind,
              range,
              bytes,
            },
          ]
        : []
    if (watched === 'compactions') return work('compacted', null, store?.statistics?.['disk.compactedBytes'])
    return (store?.ranges ?? []).flatMap(({ id, statistics }) =>
      id && watched.includes(id)
        ? [...work('received', id, statistics?.copiedBytes), ...work('verified', id, statistics?.verifiedBytes)]
        : [],
    )
  })
}
