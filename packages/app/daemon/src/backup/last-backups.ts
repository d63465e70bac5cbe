/** The time of each service's last complete backup. It is kept in replicated registers, so every node reports the same. */
import type { MetricFamily } from '@base-kv/http'
import type { Overlay } from '@base-kv/overlay'
import { reading } from '../metrics/builders.ts'

const registerOf = (service: string): string => `backup/${service}`

/** @throws KvError NoSpace */
export async function recordBackup(overlay: Overlay, services: readonly string[], atMs: number): Promise<void> {
  await overlay.choose(new Map(services.map((service) => [registerOf(service), Buffer.from(String(Math.floor(atMs)))])))
}

export const lastBackupMetric = (overlay: Overlay, services: Iterable<string>): MetricFamily => ({
  name: 'base_kv_last_backup_timestamp_seconds',
  about: 'Unix time at which the last backup with all keys of the service ended; 0 if there was none',
  readings: [...services].map((store) => {
    const atMs = Number(Buffer.from(overlay.choices().get(registerOf(store)) ?? []).toString())
    return reading({ store }, Number.isFinite(atMs) ? atMs / 1_000 : 0)
  }),
})
