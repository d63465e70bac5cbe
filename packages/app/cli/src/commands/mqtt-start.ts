import { loadBrokerConfig, runBroker } from '@base-kv/mqtt-broker'
import { joinLocalCluster } from '../cluster/local-process.ts'
import { parseEndpoints } from '../endpoints.ts'
import { printWarning } from '../output/print-warning.ts'

/**
 * @param overrides the flags, by the settings that they stand for
 * @throws KvError if the broker cannot start
 */
export async function startBrokerCommand(
  file: string | undefined,
  overrides: Readonly<Record<string, string | undefined>>,
): Promise<void> {
  joinLocalCluster()
  const warnings: string[] = []
  const env = { ...process.env, BASE_KV_ENDPOINTS: withPorts(process.env.BASE_KV_ENDPOINTS) }
  // As in the other commands, --token-file overrides BASE_KV_TOKEN.
  const token = overrides.tokenFile === undefined ? {} : { token: null }
  let config
  try {
    config = loadBrokerConfig({
      ...(file === undefined ? {} : { file }),
      env,
      overrides: { ...overrides, endpoints: withPorts(overrides.endpoints) },
      onWarning: (text) => warnings.push(text),
    })
  } catch (thrown) {
    // There is no log yet, and an ignored variable often explains the error.
    warnings.forEach(printWarning)
    throw thrown
  }
  await runBroker({ ...config, ...token }, warnings)
}

/** Accepts the forms that the other commands do. The configuration reports anything else. */
const withPorts = (endpoints: string | undefined): string | undefined =>
  endpoints && /[^\s,]/.test(endpoints) && !/https:/i.test(endpoints)
    ? parseEndpoints(endpoints, { hasTls: false }).join()
    : endpoints
