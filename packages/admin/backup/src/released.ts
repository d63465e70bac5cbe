import { completeStorage, type ReleasedStorage } from '@base-kv/storage/internal'
import { type BackupServiceDeps, BackupService as WorkingService } from './backup-service.ts'
import * as restore from './restore-store.ts'

export const restoreStore = (
  storage: ReleasedStorage,
  options: Parameters<typeof restore.restoreStore>[1],
): Promise<void> => restore.restoreStore(completeStorage(storage), options)

/** Without `record`, completed backups are not recorded. */
export class BackupService extends WorkingService {
  constructor(deps: Omit<BackupServiceDeps, 'record'> & Partial<Pick<BackupServiceDeps, 'record'>>) {
    const { stores, timers, log } = deps
    super({ stores, timers, log, plan: () => deps.plan(), record: async (services) => deps.record?.(services) })
  }
}
