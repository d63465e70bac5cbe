/** The options that every command has which talks to a cluster, and the client made from them. */
import { KvError, limits, parseDurationMs } from '@base-kv/base'
import type { ClientOptions, ClusterDescription, SnapshotClient } from '@base-kv/client/internal'
import { Command, type Option } from 'commander'
import { parseEndpoints } from './endpoints.ts'
import { clientCredentials, type CredentialFlags } from './security/client-credentials.ts'

const DEFAULT_ENDPOINTS = '127.0.0.1:7701,127.0.0.1:7702,127.0.0.1:7703'

export interface ClientFlags extends CredentialFlags {
  readonly endpoints?: string
  /** The service. */
  readonly service?: string
  readonly timeout?: string
  /** Set for the commands whose work grows with the data. */
  readonly isTimeoutDefault?: boolean
  readonly output?: string
}

const DEFAULT_TIMEOUT = '5s'
const DESCRIBE_TIMEOUT_MS = 2_000

export function addOutputOption(command: Command): Command {
  return command.option(
    '-o, --output <format>',
    'table, wide, json, yaml or raw (default: BASE_KV_OUTPUT if it is set; otherwise table on a terminal and json in a pipe)',
  )
}

export function addClientOptions(
  command: Command,
  { withService = true, timeout = DEFAULT_TIMEOUT }: { readonly withService?: boolean; readonly timeout?: string } = {},
): Command {
  const own = command.options.length
  addOutputOption(command).option(
    '--endpoints <list>',
    `comma-separated addresses of nodes, each as host, host:port or http://host:port; the port defaults to 7701 (default: BASE_KV_ENDPOINTS, else the nodes of a local cluster on the default ports, else ${DEFAULT_ENDPOINTS})`,
  )
  if (withService) command.option('--service <name>', 'service name', 'kv.store')
  command
    .option('--timeout <time>', 'timeout, such as 5s, 500ms or 1m30s; a plain number means seconds', timeout)
    .option('--tls-ca <file>', 'CA certificate in PEM format; enables TLS (default: BASE_KV_TLS_CA)')
    .option('--tls-cert <file>', 'client certificate (default: BASE_KV_TLS_CERT)')
    .option('--tls-key <file>', 'client private key (default: BASE_KV_TLS_KEY)')
    .option(
      '--tls-passphrase-file <file>',
      'file with the passphrase of the private key (default: BASE_KV_TLS_PASSPHRASE_FILE)',
    )
    .option('--token-file <file>', 'file with a bearer token (default: BASE_KV_TOKEN, else BASE_KV_TOKEN_FILE)')
  for (const option of command.options.slice(own)) option.helpGroup('Client options:')
  return command
}

/** Like `addClientOptions`, for a command whose work grows with the data. */
export function addLongCommandOptions(command: Command, options: Parameters<typeof addClientOptions>[1]): Command {
  for (const option of addClientOptions(command, options).options)
    if (option.long === '--timeout') option.description += '; the default is extended while the work continues'
  return command.hook(
    'preAction',
    () => void command.setOptionValue('isTimeoutDefault', command.getOptionValueSource('timeout') === 'default'),
  )
}

export const isClientOption = ({ flags }: Option): boolean =>
  addClientOptions(new Command()).options.some((option) => option.flags === flags)

/**
 * From 1 ms to one day; a plain number means seconds.
 * @throws KvError BadRequest
 */
export function parseDuration(text = DEFAULT_TIMEOUT): number {
  const ms = parseDurationMs(text, 's') ?? Number.NaN
  if (ms >= 1 && ms <= 86_400_000) return ms
  throw new KvError('BadRequest', `"${text}" is not a valid duration`, {
    hint: 'use a value such as 5s, 500ms or 1m30s, between 1ms and one day',
  })
}

/** The call options of a long command. Only a timeout that the user has given is a fixed limit. */
export const givenTimeout = (flags: ClientFlags): { readonly timeoutMs?: number } =>
  flags.isTimeoutDefault ? {} : { timeoutMs: parseDuration(flags.timeout) }

/** Undefined if the default applies. */
export const givenEndpoints = ({ endpoints }: ClientFlags): string | undefined =>
  endpoints ?? (process.env.BASE_KV_ENDPOINTS || undefined)

export async function clientOptions(flags: ClientFlags): Promise<ClientOptions> {
  const credentials = await clientCredentials(flags)
  const endpoints =
    givenEndpoints(flags) ?? (await import('./cluster/local-endpoints.ts')).localEndpoints() ?? DEFAULT_ENDPOINTS
  return {
    endpoints: parseEndpoints(endpoints, { hasTls: credentials.tls !== undefined }),
    storeName: flags.service ?? 'kv.store',
    timeoutMs: parseDuration(flags.timeout),
    // The cluster enforces its own limit.
    valueBytesMax: limits.valueBytesCeiling,
    ...credentials,
  }
}

/** Runs `work` with a client, and closes the client afterwards. */
export async function withClient<T>(flags: ClientFlags, work: (client: SnapshotClient) => Promise<T>): Promise<T> {
  const options = await clientOptions(flags)
  const { openClient } = await import('@base-kv/client/internal')
  const client = asBadRequest(() => openClient(options))
  try {
    return await work(client)
  } finally {
    client.close()
  }
}

/** The replicas of these ranges, for a command that waits for them. Null if no node answers, which the command's own calls report. */
export const describeRanges = (
  flags: ClientFlags,
  service: string,
  rangeIds: readonly string[],
): Promise<ClusterDescription | null> =>
  withClient({ ...flags, service }, (client) => client.describe({ rangeIds, timeoutMs: DESCRIBE_TIMEOUT_MS })).catch(
    () => null,
  )

/** An invalid flag is a usage error, not a configuration error. */
function asBadRequest<T>(make: () => T): T {
  try {
    return make()
  } catch (thrown) {
    if (thrown instanceof KvError && thrown.code === 'BadConfig') {
      throw new KvError('BadRequest', thrown.message, { hint: thrown.hint, cause: thrown })
    }
    throw thrown
  }
}
