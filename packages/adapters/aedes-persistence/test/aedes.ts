/** The version of aedes under test. older-aedes.long.test.ts sets the variable. */
import type * as latest from 'aedes'

export const { Aedes } = (await import(process.env.TEST_AEDES ?? 'aedes')) as typeof latest
export type Aedes = latest.Aedes
