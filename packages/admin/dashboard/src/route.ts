/** The view and its selection live in the URL fragment, such as `#/ranges?store=kv.store&key=m`. */
import { useEffect, useState } from 'preact/hooks'
import { mayDiscard } from './unsaved-edits.ts'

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
    let shown = { route: currentRoute(), url: location.href }
    const update = () => {
      const next = currentRoute()
      const differs = (param?: string) => param !== undefined && next.params[param] !== shown.route.params[param]
      const leavesView = next.view !== shown.route.view || differs('store')
      if (mayDiscard((param) => leavesView || differs(param))) shown = { route: next, url: location.href }
      // A page cannot cancel Back, so it returns to its URL.
      else history.pushState(null, '', shown.url)
      // Rendering again also resets the Service menu after a refusal.
      setRoute(currentRoute())
    }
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
export function redirect(link: string): void {
  history.replaceState(null, '', link)
  dispatchEvent(new Event('hashchange'))
}

export const setParams = (changes: Params): void => redirect(linkWith(changes))
