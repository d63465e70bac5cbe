import { matchingFilters } from './matching-filters.ts'
import { afterLevels } from './path-text.ts'

/** @deprecated Use `matchingFilters`. */
export const filtersTaking = matchingFilters
/** @deprecated Use `afterLevels`. */
export const behindLevels = afterLevels
