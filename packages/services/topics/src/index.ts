/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  afterLevels, belowLevels, besideEntity, beyondRange, byteText, checkFilter, checkName, checkTenant, checkTopic,
  defaultTopicLimits, entityKey, entityOf, entityText, FilterTree, type Found, inOrder, isHidden, LEVEL_SEPARATOR,
  levelsOf, matches, matchingFilters, nameOf, nameText, type PairPages, passingTopicLimits, PATH_END, pathIn, pathOf,
  pathOfLevels, type PathText, readEntityKey, type Search, skipScan, type SkipScanOptions, stateLimits, tenantKey,
  textOf, textOfBytes, type TopicLimits, topicOf, TopicsOfFilter, TopicTree, type Walk,
} from './internal.ts'
export { behindLevels, filtersTaking } from './released.ts'
