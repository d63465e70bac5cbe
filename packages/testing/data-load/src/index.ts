/** The released API of this package. The list does not grow. */
export { DataLoad, type DataLoadDeps, type DataLoadOptions } from './internal.ts'
