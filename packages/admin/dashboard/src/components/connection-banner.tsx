import type { Polled } from '../api/hooks.ts'
import type { Cluster } from '../cluster.ts'
import { time } from '../format.ts'
import { nodeUrl } from '../node-url.ts'

const LINKS_MAX = 8

/** Warns when the serving node is gone or isolated, and links to the same view on other nodes. */
export function ConnectionBanner({ placement: { data, error, staleSinceMs = 0 } }: { placement: Polled<Cluster> }) {
  if (!data) return null
  const others = data.nodes.filter(({ name }) => name !== data.servedBy)
  const isIsolated = others.length > 0 && others.every(({ up }) => !up)
  if (!error && !isIsolated) return null
  const links = others
    .toSorted((a, b) => Number(b.up) - Number(a.up))
    .map(({ name, adminAddress }) => ({ name, url: nodeUrl(adminAddress, location.href) }))
    .filter(({ url }) => url)
    .slice(0, LINKS_MAX)
  return (
    <div class="banner row warn" role="alert">
      {error ? (
        <span>
          <b>Stale data from {time(staleSinceMs)}.</b> Reconnecting to {data.servedBy}: {error.message}.
        </span>
      ) : (
        <span>
          <b>
            {data.servedBy} cannot reach any other node of {data.service}.
          </b>{' '}
          They are down or partitioned from it.
        </span>
      )}
      {links.length > 0 && <span>Open this view on</span>}
      {links.map(({ name, url = '' }) => (
        <a key={name} href={url}>
          {name}
        </a>
      ))}
    </div>
  )
}
