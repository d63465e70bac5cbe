/** The released API of this package. The list does not grow. */
export { DistCoprocessor, distDefaults, type DistDefaults, type DistOptions, distService } from './internal.ts'
