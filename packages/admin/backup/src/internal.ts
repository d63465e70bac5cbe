/** admin/backup: online backup, verification and restore. Start with create-backup.ts. */
export { BackupService } from './backup-service.ts'
export { createBackup } from './create-backup.ts'
export { fileError } from './file-error.ts'
export { type Manifest, readManifest } from './manifest.ts'
export type { Progress } from './range-file.ts'
export { type RestorePlanner, restoreStore } from './restore-store.ts'
export { verifyBackup } from './verify-backup.ts'
