/**
 * Maps keys to ranges and leaders, from the reports of all nodes.
 *
 * Reports conflict while ranges split, merge and move. Precedence goes to a confirmed epoch, then the larger high half
 * of `ver`, then the higher Raft term, then a known leader. A stale route only costs a hop, because nodes forward.
 */
import { type Boundary, compareEnds, compareStarts } from '@base-kv/base'
import { layClaims, pieceOf, type RangeReport, type Route } from '@base-kv/landscape'

/** <0 when `a` is newer. A total order over reports of different ranges or contents. */
export function compareReports(a: RangeReport, b: RangeReport): number {
  return (
    Number(b.epochConfirmed) - Number(a.epochConfirmed) ||
    b.verHigh - a.verHigh ||
    b.term - a.term ||
    Number(b.leader !== '') - Number(a.leader !== '') ||
    b.verLow - a.verLow ||
    (a.rangeId < b.rangeId ? -1 : a.rangeId > b.rangeId ? 1 : 0)
  )
}

/** Reports kept per store. Beyond this, they are dropped and fetched again. */
const REPORTS_MAX = 50_000

interface RoutePiece {
  boundary: Boundary
  claim: Route
}

export class RouteTable {
  /** The latest report of each range, by store. */
  readonly #reports = new Map<string, Map<string, RangeReport>>()
  #pieces: RoutePiece[] = []

  get routes(): readonly Route[] {
    return this.#pieces.map(({ claim }) => claim)
  }

  /** Replaces all earlier reports of a store. */
  learn(storeId: string, reports: readonly RangeReport[]): void {
    this.#reports.set(storeId, newestById(reports))
    this.#rebuild()
  }

  /** Updates some of a store's reports. Cheap if no boundary changed. */
  learnSome(storeId: string, reports: readonly RangeReport[]): void {
    let own = this.#reports.get(storeId)
    const [known] = own?.keys() ?? []
    const [first] = reports
    // The store has a new epoch, so its earlier reports are void.
    const isOther = known !== undefined && first !== undefined && epochOf(known) !== epochOf(first.rangeId)
    if (!own || isOther || own.size > REPORTS_MAX) this.#reports.set(storeId, (own = new Map()))
    for (const report of reports) own.set(report.rangeId, report)
    const fits = reports.map((report) => !isOther && this.#fitIn(report))
    if (fits.includes(false)) this.#rebuild()
  }

  /** Records the position of the key's range. Only a correction may lower it. */
  notePosition(key: Uint8Array, position: number, isCorrection: boolean): void {
    const route = this.find(key)
    if (route) route.position = isCorrection ? position : Math.max(route.position, position)
  }

  /** Whether the store has reported a replica of the range. */
  isHeldBy(storeId: string, rangeId: string): boolean {
    return this.#reports.get(storeId)?.has(rangeId) ?? false
  }

  /** Whether the key's range has a leader of a later term than the store has reported for its replica. */
  hasMissedElection(storeId: string, key: Uint8Array | null): boolean {
    const route = this.find(key)
    if (route === undefined || route.leader === '' || route.leader === storeId) return false
    return (this.#reports.get(storeId)?.get(route.rangeId)?.term ?? Infinity) < route.term
  }

  /** The route of `key`; of the first key when `null`. */
  find(key: Uint8Array | null): Route | undefined {
    return pieceOf(this.#pieces, key ?? firstKey)?.claim
  }

  #rebuild(): void {
    const newest = newestById([...this.#reports.values()].flatMap((list) => [...list.values()]))
    const before = new Map(this.#pieces.map(({ claim }) => [claim.rangeId, claim]))
    this.#pieces = layClaims([...newest.values()].sort(compareReports)).map(({ boundary, claim }) => {
      return { boundary, claim: routeOf(claim, boundary, before.get(claim.rangeId)) }
    })
  }

  /**
   * Applies a report in place if its range keeps its start key or fills a gap. A range that has split leaves a gap
   * until its right half is reported.
   * @returns false if the table must be rebuilt
   */
  #fitIn(report: RangeReport): boolean {
    const { boundary } = report
    const at = firstNotBefore(this.#pieces, boundary.start)
    const piece = this.#pieces[at]
    if (piece && compareStarts(piece.boundary.start, boundary.start) === 0) {
      if (piece.claim.rangeId !== report.rangeId) return false
      if (compareReports(report, piece.claim) > 0) return true
      if (compareEnds(piece.boundary.end, boundary.end) < 0) return false
      this.#pieces[at] = { boundary, claim: routeOf(report, boundary, piece.claim) }
      return true
    }
    const before = this.#pieces[at - 1]
    const isAfter = !before || (before.boundary.end !== null && compareStarts(before.boundary.end, boundary.start) <= 0)
    const isBefore = !piece || (boundary.end !== null && compareStarts(boundary.end, piece.boundary.start) <= 0)
    if (!isAfter || !isBefore) return false
    this.#pieces.splice(at, 0, { boundary, claim: routeOf(report, boundary, undefined) })
    return true
  }
}

function newestById(reports: Iterable<RangeReport>): Map<string, RangeReport> {
  const newest = new Map<string, RangeReport>()
  for (const report of reports) {
    const known = newest.get(report.rangeId)
    if (known === undefined || compareReports(report, known) < 0) newest.set(report.rangeId, report)
  }
  return newest
}

function routeOf(report: RangeReport, boundary: Boundary, known: Route | undefined): Route {
  const isSame = known !== undefined && known.verHigh === report.verHigh && known.term === report.term
  // Until a split is reported, the route also takes the positions of the other half, which this half would refuse.
  const position = Math.max(report.position, known?.verHigh === report.verHigh ? known.position : 0)
  return { ...report, boundary, position, movedTo: isSame ? known.movedTo : undefined }
}

/** Index of the first piece that starts at or after `start`. */
function firstNotBefore(pieces: readonly RoutePiece[], start: Uint8Array | null): number {
  let low = 0
  let high = pieces.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (compareStarts((pieces[middle] as RoutePiece).boundary.start, start) < 0) low = middle + 1
    else high = middle
  }
  return low
}

const epochOf = (rangeId: string): string => rangeId.slice(0, Math.max(rangeId.indexOf('_'), 0))

const firstKey = new Uint8Array(0)
