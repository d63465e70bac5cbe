import { useEffect, useRef } from 'preact/hooks'

/** Focuses the close link of a detail panel when it opens, and returns the focus when it closes. */
export function useCloseLink(): { current: HTMLAnchorElement | null } {
  const close = useRef<HTMLAnchorElement>(null)
  useEffect(() => {
    const opener = document.activeElement as HTMLElement | null
    close.current?.focus()
    return () => {
      if ([document.body, close.current].includes(document.activeElement as HTMLElement)) opener?.focus()
    }
  }, [])
  return close
}
