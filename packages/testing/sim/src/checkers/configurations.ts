import { type Config, decodeConfig, type Entry, EntryType } from '@base-kv/raft'

/** Every configuration that any replica of one group has logged, including those that were later truncated. */
export class Configurations {
  readonly #logged = new Map<string, { readonly index: number; readonly config: Config }>()

  logged(entries: readonly Entry[]): void {
    for (const { index, term, type, data } of entries) {
      const config = type === EntryType.config ? decodeConfig(data) : undefined
      if (config) this.#logged.set(`${index}/${term}`, { index, config })
    }
  }

  after(index: number): Config[] {
    return [...this.#logged.values()].filter((one) => one.index > index).map(({ config }) => config)
  }
}
