/** The released API of this package. The list does not grow. */
export { RetainCoprocessor, retainService } from './internal.ts'
