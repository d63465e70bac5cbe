/** The released API of this package. The list does not grow. */
// prettier-ignore
export {
  createBackup, fileError, type Manifest, type Progress, readManifest, type RestorePlanner, verifyBackup,
} from './internal.ts'
export { BackupService, restoreStore } from './released.ts'
