import { type StoreId, storeId } from '@base-kv/base'

/** A store ID encodes the machine, how often its disk was wiped, and which of its stores this is. */
export const idOf = (machine: number, generation: number, index = 0): StoreId =>
  storeId(`00000000-000${index}-4000-8000-${String(generation * 100 + machine).padStart(12, '0')}`)
export const machineOf = (store: StoreId): number => Number(store.slice(-2))
export const shortStore = (store: StoreId): string => `${machineOf(store)}${"'".repeat(Number(store.slice(-12, -2)))}`
