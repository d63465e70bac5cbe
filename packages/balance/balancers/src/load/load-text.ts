/** Describes load to operators. Its unit is internal, so reasons give measured key rates and percentages instead. */
import { type RangeUsage, rateText } from '@base-kv/runtime/internal'

export const servedText = ({ reads, writes }: RangeUsage): string => `the range serves ${rateText(reads + writes)}`

/** A threshold in units of load. Writes, scans and larger values reach it at a lower rate. */
export const workText = (load: number): string => `the work of ${rateText(load, 'reads')} of small values`
