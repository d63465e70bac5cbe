/** The copies in progress, from the statistics of their receivers and the sizes that the leaders report. */
import type { CopyProgress } from './health-types.ts'
import type { ServiceSurvey } from './survey.ts'

export function copiesIn({ name: service, stores, ranges }: ServiceSurvey): CopyProgress[] {
  const copies: CopyProgress[] = []
  for (const { node, ranges: replicas } of stores) {
    for (const { id, statistics } of replicas ?? []) {
      const { copiedBytes, copyBytesPerSecond: bytesPerSecond = 0 } = statistics ?? {}
      if (copiedBytes === undefined) continue
      const size = ranges.find((range) => range.id === id)?.descriptor.statistics?.dataSize
      // The size comes from a sample, so the copy can exceed it.
      const totalBytes = size === undefined ? null : Math.max(size, copiedBytes)
      const leftMs =
        totalBytes === null || bytesPerSecond === 0
          ? null
          : 1_000 * Math.max(1, Math.round((totalBytes - copiedBytes) / bytesPerSecond))
      copies.push({ service, range: id ?? '', node: node ?? '', copiedBytes, totalBytes, bytesPerSecond, leftMs })
    }
  }
  return copies
}
