import { dialReason, KvError } from '@base-kv/base/internal'

const FAILURE = /cannot reach (\S+): ([^;]+)/g

/** Shortens or explains the common reasons why no endpoint answers. Any other error is returned unchanged. */
export function explainUnreachable(error: KvError): KvError {
  if (error.code !== 'Unreachable') return error
  const failures = [...error.message.matchAll(FAILURE)].map(([, address = '', text = '']) => ({
    address,
    reason: dialReason(text),
  }))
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
  const isAllRefused =
    /^(?:timed out [^:]*: )?no node is reachable/.test(error.message) &&
    failures.length === error.message.split('; ').length &&
    failures.every(({ reason }) => reason === 'connectionRefused')
  if (!isAllRefused) return error
  const addresses = failures.map(({ address }) => address).join(', ')
  return new KvError(error.code, `no node is reachable at ${addresses}: connection refused`, { hint: error.hint })
}
