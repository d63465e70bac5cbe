/** Tracks what the user has typed but not saved, so that no navigation discards it without asking. */
import { useEffect, useLayoutEffect, useState } from 'preact/hooks'

const QUESTION = 'You have unsaved changes. Discard them?'

const edits = new Set<{ readonly param: string | undefined }>()
const changes = new EventTarget()

/**
 * Protects an edit while `isUnsaved` is true. Leaving the page, the view or the service would discard it.
 *
 * @param param a URL parameter whose change would also discard it
 */
export function useUnsavedEdit(isUnsaved: boolean, param?: string): void {
  useLayoutEffect(() => {
    if (!isUnsaved) return undefined
    const edit = { param }
    const onUnload = (event: Event) => {
      if (edits.has(edit)) event.preventDefault()
    }
    edits.add(edit)
    addEventListener('beforeunload', onUnload)
    changes.dispatchEvent(new Event('change'))
    return () => {
      edits.delete(edit)
      removeEventListener('beforeunload', onUnload)
      changes.dispatchEvent(new Event('change'))
    }
  }, [isUnsaved, param])
}

export function useHasUnsavedEdits(): boolean {
  const [hasEdits, setHasEdits] = useState(false)
  useEffect(() => {
    const update = () => setHasEdits(edits.size > 0)
    changes.addEventListener('change', update)
    return () => changes.removeEventListener('change', update)
  }, [])
  return hasEdits
}

/** Asks the user if `isLost` holds for the parameter of any edit. */
export const mayDiscard = (isLost: (param: string | undefined) => boolean): boolean =>
  ![...edits].some(({ param }) => isLost(param)) || confirm(QUESTION)

/**
 * Asks before a reload, so that the browser does not ask again.
 * @returns false if the user keeps the edits
 */
export function discardAllEdits(): boolean {
  if (!mayDiscard(() => true)) return false
  edits.clear()
  return true
}
