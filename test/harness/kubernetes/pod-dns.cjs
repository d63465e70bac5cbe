// Preloaded into the processes of a pod. Resolves names from the JSON file in POD_DNS_FILE and asks no real server.
// A record is a list of addresses, or an error code. POD_HOSTS has the records of the pod's /etc/hosts.
const dns = require('node:dns')
const { readFileSync } = require('node:fs')
const { syncBuiltinESMExports } = require('node:module')
const { isIP } = require('node:net')

dns.promises.lookup = async (host, options) => {
  const { POD_DNS_FILE, POD_HOSTS = '{}' } = process.env
  const records = { ...JSON.parse(readFileSync(POD_DNS_FILE, 'utf8')), ...JSON.parse(POD_HOSTS) }
  const ips = isIP(host) ? [host] : (records[host.replace(/\.$/, '')] ?? 'ENOTFOUND')
  if (typeof ips === 'string') throw Object.assign(new Error(`getaddrinfo ${ips} ${host}`), { code: ips })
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
