import { createContext } from 'preact'
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'
import { stored } from './storage.ts'

type Theme = 'light' | 'dark'

const chosen = stored('localStorage', 'theme')
const prefersDark = matchMedia('(prefers-color-scheme: dark)')
const current = (): Theme => ((chosen.get() ? chosen.get() === 'dark' : prefersDark.matches) ? 'dark' : 'light')

/** Canvases read it to redraw when the theme changes. */
export const ThemeContext = createContext<Theme>('light')

export const themeColor = (name: string): string =>
  getComputedStyle(document.documentElement).getPropertyValue(`--${name}`).trim()

/** Follows the system until the user chooses. */
export function useTheme(): [theme: Theme, toggle: () => void] {
  const [theme, setTheme] = useState(current)
  const update = () => setTheme(current())
  useLayoutEffect(() => document.documentElement.setAttribute('data-theme', theme), [theme])
  useEffect(() => {
    prefersDark.addEventListener('change', update)
    return () => prefersDark.removeEventListener('change', update)
  }, [])
  const toggle = () => {
    chosen.set(theme === 'dark' ? 'light' : 'dark')
    update()
  }
  return [theme, toggle]
}
