/** Stands in for `@base-kv/rpc/internal` in the scenarios, so that the CLI and the broker connect to the simulated cluster. */
import type { RpcChannel } from '@base-kv/rpc/internal'

export * from '@base-kv/rpc/internal'

let open: (address: string) => RpcChannel

export const connectTo = (opener: typeof open): void => void (open = opener)

export const openChannel = (address: string): RpcChannel => open(address)
