/** What recovery stores in gossip registers: the keys that were re-created, and the services that were retired. */
import type { Log } from '@base-kv/base'
import type { Overlay } from '@base-kv/overlay'
import { decodeRecreation, encodeRecreation, type Recreation, type Store } from '@base-kv/store'
import { retirementRegister, retirements } from './gossip-records.ts'

const RECREATION_PREFIX = 'r/'

interface RecoveryRecordsDeps {
  readonly overlay: Overlay
  readonly stores: ReadonlyMap<string, Store>
  readonly log: Log
}

export class RecoveryRecords {
  readonly #deps: RecoveryRecordsDeps
  readonly #applied = new Set<string>()
  readonly #reviving = new Set<string>()

  constructor(deps: RecoveryRecordsDeps) {
    this.#deps = deps
  }

  /**
   * Resolves when the record is on this node's disk, and on a second one if another node answers.
   * @throws KvError
   */
  async publish(service: string, record: Recreation): Promise<void> {
    const key = `${RECREATION_PREFIX}${service}/${record.high}`
    await this.#deps.overlay.choose(new Map([[key, encodeRecreation(record)]]))
  }

  /** Call it at start-up and whenever the registers change. */
  apply(): void {
    const { overlay, stores } = this.#deps
    const registers = overlay.choices()
    for (const [key, value] of registers) {
      if (!key.startsWith(RECREATION_PREFIX) || this.#applied.has(key)) continue
      this.#applied.add(key)
      const record = decodeRecreation(value)
      if (record) stores.get(key.slice(RECREATION_PREFIX.length, key.lastIndexOf('/')))?.learnRecreation(record)
    }
    for (const [service, retired] of retirements(registers)) {
      if (retired.stores.includes(stores.get(service)?.id ?? '')) void this.#revive(service)
    }
  }

  /** A retired store that runs again brings its service back, or backups would omit the service whenever it is down. */
  async #revive(service: string): Promise<void> {
    const { overlay, log } = this.#deps
    if (this.#reviving.has(service)) return
    this.#reviving.add(service)
    log.warn('this node hosts a retired service, which is therefore no longer retired', { service })
    try {
      // Yield first, so that the register is not written from within a register change notification.
      await Promise.resolve()
      await overlay.choose(new Map([retirementRegister(service, null)]))
    } catch (thrown) {
      log.error('cannot cancel the retirement of a service', { service, error: String(thrown) })
    } finally {
      this.#reviving.delete(service)
    }
  }
}
