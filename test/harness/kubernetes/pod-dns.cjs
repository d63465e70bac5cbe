// Preloaded into the processes of a pod. Resolves names from the JSON file in POD_DNS_FILE and asks no real server.
const dns = require('node:dns')
const { readFileSync } = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')
const { isIP } = require('node:net')

dns.promises.lookup = async (host, options) => {
  const ips = isIP(host) ? [host] : JSON.parse(readFileSync(process.env.POD_DNS_FILE, 'utf8'))[host]
  if (!ips) throw Object.assign(new Error(`getaddrinfo ENOTFOUND ${host}`), { code: 'ENOTFOUND' })
  const all = ips.map((address) => ({ address, family: isIP(address) }))
  return options?.all ? all : all[0]
}
dns.lookup = (host, ...rest) => {
  const callback = rest.pop()
  const [options] = rest
  dns.promises.lookup(host, options).then(
    (found) => (options?.all ? callback(null, found) : callback(null, found.address, found.family)),
    (error) => callback(error),
  )
}
syncBuiltinESMExports()
