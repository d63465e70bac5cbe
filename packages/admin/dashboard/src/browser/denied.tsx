/** What a user sees in place of keys or views that their grants do not cover. */
import { useEffect } from 'preact/hooks'
import { usePoll } from '../api/hooks.ts'
import type { ApiError } from '../api/request.ts'
import { Empty, ErrorNote, Panel } from '../components/basics.tsx'
import { linkTo, redirect } from '../route.ts'
import { KeyName } from './key-name.tsx'

/** The prefixes that the user is limited to. Undefined while loading, and empty if the user gets all keys or none. */
function usePrefixes(): readonly string[] | undefined {
  const { data, error } = usePoll<{ prefixes: string[] }>('prefixes', 30_000)
  return error ? [] : data?.prefixes.filter((prefix) => prefix !== '')
}

const PrefixLinks = ({ prefixes }: { prefixes: readonly string[] }) => (
  <>
    <p>You have access to the keys that start with {prefixes.length === 1 ? 'this prefix' : 'these prefixes'}:</p>
    <ul class="list">
      {prefixes.map((prefix) => (
        <li key={prefix}>
          <a href={linkTo('keys', { store: '', prefix })}>
            <KeyName name={prefix} />
          </a>
        </li>
      ))}
    </ul>
  </>
)

export function DeniedKeys({ error }: { error: ApiError }) {
  const prefixes = usePrefixes()
  if (!prefixes) return <Empty>Loading…</Empty>
  return prefixes.length > 0 ? <PrefixLinks prefixes={prefixes} /> : <ErrorNote error={error} />
}

/** If the URL names no view, a user who is limited to prefixes goes straight to their keys. */
export function DeniedView({ service, error }: { service: string; error: ApiError }) {
  const prefixes = usePrefixes()
  useEffect(() => {
    if (prefixes?.length && /^#?\/?$/.test(location.hash))
      redirect(linkTo('keys', { prefix: prefixes.length === 1 ? prefixes[0] : '' }))
  }, [prefixes])
  if (!prefixes) return <Empty>Loading…</Empty>
  return (
    <Panel title="Limited access">
      <p>This view is for users who may read all keys of {service}.</p>
      {prefixes.length > 0 ? (
        <PrefixLinks prefixes={prefixes} />
      ) : (
        <>
          <p>If you have access to another service, choose it in the Service menu.</p>
          <small>The node answered: {error.message}.</small>
        </>
      )}
    </Panel>
  )
}
