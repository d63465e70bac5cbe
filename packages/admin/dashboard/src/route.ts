/** The view and its selection live in the URL fragment, such as `#/ranges?store=kv.store&key=m`. */
import { useEffect, useState } from 'preact/hooks'

type Params = Readonly<Record<string, string | undefined>>

export interface Route {
  readonly view: string
  readonly params: Params
}

function currentRoute(): Route {
  const [, view = '', query = ''] = /^#?\/?([^?]*)\??(.*)$/.exec(location.hash) ?? []
  return { view: view || 'overview', params: Object.fromEntries(new URLSearchParams(query)) }
}

export function useRoute(): Route {
  const [route, setRoute] = useState(currentRoute)
  useEffect(() => {
    const update = () => setRoute(currentRoute())
    update()
    addEventListener('hashchange', update)
    return () => removeEventListener('hashchange', update)
  }, [])
  return route
}

/** A link to a view of the current service. Empty parameters are omitted. */
export function linkTo(view: string, params: Params = {}): string {
  const entries = Object.entries({ store: currentRoute().params.store, ...params })
  const query = String(new URLSearchParams(entries.flatMap(([name, value]) => (value ? [[name, value]] : []))))
  return `#/${view}${query && `?${query}`}`
}

/** A link to the current view with some parameters changed. */
export function linkWith(changes: Params): string {
  const { view, params } = currentRoute()
  return linkTo(view, { ...params, ...changes })
}

/** Adds no history entry, and takes effect synchronously, so that an input bound to a parameter loses no keystroke. */
export function setParams(changes: Params): void {
  history.replaceState(null, '', linkWith(changes))
  dispatchEvent(new Event('hashchange'))
}
