/** A node's configuration: one schema checks file, environment and flags, and makes the reference page. */
export type { GivenBalancer } from './node-config.ts'
export { configError } from './origin.ts'
export { serviceSections } from './service-knobs.ts'
export { loadNodeConfig, type LoadOptions } from './load.ts'
export type { NodeConfig, TlsPaths } from './node-config.ts'
export { environmentName, environmentNames } from './environment.ts'
export type { Knob, KnobType } from './knob.ts'
export { allowedText, defaultText, schema } from './schema.ts'
