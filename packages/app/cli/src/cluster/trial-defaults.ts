/** Where the defaults of a local cluster differ from those of a production node. */
import { environmentName, loadSettings, schema } from '@base-kv/config'

const FREE_PERCENT_KEY = 'storage.diskFreePercentMin'

/** For nodes that are only tried or tested. A percentage of a developer's disk would be far more than they ever write. */
export const trialEnvironment: Readonly<Record<string, string>> = { [environmentName(FREE_PERCENT_KEY)]: '0' }

/**
 * Adds `trialEnvironment`, unless the user has chosen a value. It is not written to the file, because a copy of the file
 * would carry it into production.
 */
export function withTrialDefaults(file: string, env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  try {
    const isChosen = loadSettings(schema, { file, env }).origin(FREE_PERCENT_KEY).kind !== 'default'
    return isChosen ? env : { ...env, ...trialEnvironment }
  } catch {
    // The node refuses such a configuration, and reports where it is wrong.
    return env
  }
}
