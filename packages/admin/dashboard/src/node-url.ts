const isLoopback = (hostname: string): boolean => /^(?:localhost|127\.[\d.]+|\[::1\])$/.test(hostname)

/** The current view on another node. Undefined if a browser at `page` cannot reach that address. */
export function nodeUrl(adminAddress: string | null, page: string): string | undefined {
  const here = new URL(page)
  const target = `${here.protocol}//${adminAddress}/ui/${here.hash}`
  if (adminAddress === null || !/^[\w.:[\]-]+$/.test(adminAddress) || !URL.canParse(target)) return undefined
  const url = new URL(target)
  if (isLoopback(url.hostname)) return isLoopback(here.hostname) ? url.href : undefined
  // Containers advertise names that only they can resolve, and publish a different port each on the host.
  if (isLoopback(here.hostname) && url.port !== here.port) url.hostname = here.hostname
  return url.href
}
