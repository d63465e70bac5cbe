import type { Measurement } from '../src/results.ts'

export const measurement = (fields: Partial<Measurement>): Measurement => ({
  perSecond: 1_000,
  p50Ms: 1,
  p99Ms: 2,
  maxMs: 3,
  errors: 0,
  cpuMicroseconds: 100,
  mainThreadMicroseconds: 80,
  busiestNodeMicroseconds: 50,
  generatorMicroseconds: 10,
  foreignCpuShare: 0,
  ...fields,
})
