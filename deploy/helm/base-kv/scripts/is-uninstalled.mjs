// @ts-check
// Usage: is-uninstalled.mjs POD.SERVICE.NAMESPACE.svc.DOMAIN:PORT
// Exits with 0 if the pod's headless Service is gone. Its name resolves for as long as it exists, even to terminating pods,
// and only an uninstall deletes it. The pod's own name would not tell, because it is in /etc/hosts.
import { lookup } from 'node:dns/promises'

const [, service, namespace, ...domain] = (process.argv[2] ?? '').replace(/:\d+$/, '').split('.')

/** The final dot bypasses the search list. @param {(string | undefined)[]} labels */
const resolve = (...labels) =>
  lookup(`${[...labels, ...domain].join('.')}.`, { family: 4 }).then(
    () => 'found',
    (/** @type {NodeJS.ErrnoException} */ error) => error.code,
  )

// The API server's Service always exists. If its name is missing too, DNS is broken.
const isGone =
  (await resolve(service, namespace)) === 'ENOTFOUND' && (await resolve('kubernetes', 'default')) === 'found'
process.exitCode = isGone ? 0 : 1
