import { useEffect, useMemo } from 'preact/hooks'
import { usePoll } from './api/hooks.ts'
import { token } from './api/request.ts'
import { Balancers } from './balancers/balancers.tsx'
import { DeniedView } from './browser/denied.tsx'
import { KeyBrowser } from './browser/key-browser.tsx'
import { ClusterContext, usePlacement } from './cluster.ts'
import { Badge, Empty, Hint, Loaded, Select } from './components/basics.tsx'
import { ConnectionBanner } from './components/connection-banner.tsx'
import { SignIn, switchToken } from './components/sign-in.tsx'
import { Heat } from './heat/heat.tsx'
import { Overview } from './overview/overview.tsx'
import { Ranges } from './ranges/ranges.tsx'
import { linkTo, useRoute } from './route.ts'
import { ThemeContext, useTheme } from './theme.ts'
import { discardAllEdits, useHasUnsavedEdits } from './unsaved-edits.ts'
import { useHealth, verdicts } from './verdict.ts'

const DEFAULT_SERVICE = 'kv.store'

const views = [
  { name: 'overview', title: 'Overview', View: Overview },
  { name: 'keys', title: 'Keys', View: KeyBrowser },
  { name: 'ranges', title: 'Ranges', View: Ranges },
  { name: 'heat', title: 'Heat map', View: Heat },
  { name: 'balancers', title: 'Balancers', View: Balancers },
]

export function App() {
  const route = useRoute()
  const [theme, toggleTheme] = useTheme()
  const { data: services = [] } = usePoll<string[]>('stores', 5_000)
  const service =
    route.params.store ?? (services.includes(DEFAULT_SERVICE) ? undefined : services[0]) ?? DEFAULT_SERVICE
  const placement = usePlacement(service)
  const { data, error } = placement
  const isStale = error !== undefined
  const cluster = useMemo(() => data && { ...data, isStale }, [data, isStale])
  const health = useHealth(cluster, route.view === 'overview')
  const verdict = health.verdict && verdicts[health.verdict]
  const view = views.find(({ name }) => name === route.view)
  const title = `${view?.title ?? 'Not found'} · ${service} · base-kv`
  useEffect(() => {
    document.title = title
  }, [title])

  // When a token expires, the user can still copy what they have typed.
  const hasUnsavedEdits = useHasUnsavedEdits()
  if (error?.status === 401 && !hasUnsavedEdits) return <SignIn error={error} />
  return (
    <ThemeContext.Provider value={theme}>
      <header class="top">
        <h1>
          <img src="icon.svg" alt="" width={22} height={22} /> base-kv
        </h1>
        <nav aria-label="Views">
          {views.map((one) => (
            <a key={one.name} href={linkTo(one.name)} aria-current={one === view ? 'page' : undefined}>
              {one.title}
            </a>
          ))}
        </nav>
        <div class="row">
          {verdict && <Badge tone={verdict.tone}>{verdict.label}</Badge>}
          {cluster && <small>{error ? 'Stale' : `Live from ${cluster.servedBy}`}</small>}
        </div>
        <Select
          label="Service"
          value={service}
          options={[...new Set([...services, service])].map((name) => [name, name])}
          onChange={(store) => location.assign(linkTo(route.view, { store }))}
        />
        <button onClick={toggleTheme}>{theme === 'dark' ? 'Light' : 'Dark'} theme</button>
        {token.get() && <button onClick={() => discardAllEdits() && switchToken('')}>Sign out</button>}
      </header>
      <ConnectionBanner placement={placement} />
      <main key={service} class={error && cluster ? 'stale' : ''}>
        <ClusterContext.Provider value={cluster}>
          {view?.View === KeyBrowser ? (
            // Needs no placement, which a user with a grant for only some keys may not read.
            <>
              {service !== DEFAULT_SERVICE && (
                <p class="note muted">Only the keys of {DEFAULT_SERVICE} can be browsed.</p>
              )}
              <KeyBrowser params={route.params} />
            </>
          ) : !cluster && error?.status === 403 ? (
            <DeniedView service={service} error={error} />
          ) : (
            <Loaded polled={cluster ? { data: cluster } : placement}>
              {() =>
                view ? <view.View params={route.params} health={health} /> : <Empty>There is no such view.</Empty>
              }
            </Loaded>
          )}
        </ClusterContext.Provider>
      </main>
      <footer class="empty">
        <Hint text="If `base-kv` is not on your PATH, type `bin/base-kv` in a clone, or `node_modules/.bin/base-kv` in a project." />
      </footer>
    </ThemeContext.Provider>
  )
}
