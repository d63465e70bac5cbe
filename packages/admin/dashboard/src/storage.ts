/** Web storage that tolerates browsers which block it. */
export function stored(area: 'localStorage' | 'sessionStorage', name: string) {
  let fallback = ''
  return {
    get(): string {
      try {
        return window[area].getItem(`base-kv.${name}`) ?? fallback
      } catch {
        return fallback
      }
    },
    set(value: string): void {
      try {
        window[area].setItem(`base-kv.${name}`, value)
      } catch {
        fallback = value
      }
    },
  }
}
