import { type BackupServiceDeps, BackupService as WorkingService } from './backup-service.ts'

/** Without `record`, completed backups are not recorded. */
export class BackupService extends WorkingService {
  constructor(deps: Omit<BackupServiceDeps, 'record'> & Partial<Pick<BackupServiceDeps, 'record'>>) {
    const { stores, timers, log } = deps
    super({ stores, timers, log, plan: () => deps.plan(), record: async (services) => deps.record?.(services) })
  }
}
