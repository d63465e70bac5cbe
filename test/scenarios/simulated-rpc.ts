/** Stands in for `@base-kv/rpc` in the scenarios, so that the CLI and the broker connect to the simulated cluster. */
import type { RpcChannel } from '@base-kv/rpc'

export * from '@base-kv/rpc'

let open: (address: string) => RpcChannel

export const connectTo = (opener: typeof open): void => void (open = opener)

export const openChannel = (address: string): RpcChannel => open(address)
