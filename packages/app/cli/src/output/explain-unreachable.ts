import { EndpointFailures, KvError } from '@base-kv/base'

/** Shortens or explains the common reasons why no endpoint answers. Any other error is returned unchanged. */
export function explainUnreachable(error: KvError): KvError {
  if (error.code !== 'Unreachable') return error
  let origin = error
  while (origin.cause instanceof KvError) origin = origin.cause
  if (!(origin.cause instanceof EndpointFailures)) return error
  const failures = origin.cause.failures.map((one) => ({ address: one.address, reason: one.error?.reason }))
  const notGrpc = failures.find(({ reason }) => reason === 'notGrpc')
  if (notGrpc) {
    return new KvError(error.code, error.message, {
      hint: `${notGrpc.address} does not speak gRPC; if it is the HTTP admin port, use the node's gRPC port (7701 by default)`,
    })
  }
  // A node that requires TLS only closes the connection.
  const closed = failures.find(({ reason }) => reason === 'connectionClosed')
  if (closed) {
    return new KvError(error.code, error.message, {
      hint: `${closed.address} closed the connection; if the cluster uses TLS, give --tls-ca, with a certificate or a token`,
    })
  }
  if (!failures.every(({ reason }) => reason === 'connectionRefused')) return error
  const addresses = failures.map(({ address }) => address).join(', ')
  // What a caller has added, such as the progress of an import, is kept.
  const message = error.message.replace(origin.message, `no node is reachable at ${addresses}: connection refused`)
  // Whether the deadline passed first is chance, and of no interest here.
  return new KvError(error.code, message.replace(/^timed out after [^:]*: /, ''), { hint: error.hint })
}
