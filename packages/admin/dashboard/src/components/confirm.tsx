import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks'
import { useAction } from '../api/hooks.ts'
import { ErrorNote, Form, type Parent } from './basics.tsx'

/** After this time without a response, the user may close the dialog. */
const SLOW_MS = 5_000

interface Alternative {
  /** A new key takes the focus away from the button. */
  readonly key: number
  readonly verb: string
  action(): Promise<unknown>
}

interface ConfirmProps extends Parent {
  readonly title: string
  readonly verb: string
  /** For a dialog that holds typed text. */
  readonly ignoresEscape?: boolean
  /** Takes the place of the default action, as a button that a repeated Enter or click does not reach. */
  readonly instead?: Alternative | undefined
  action(): Promise<unknown>
  onClose(): void
}

/** A modal dialog that runs a change, and stays open with the server's reason if it fails. */
export function Confirm({ title, verb, ignoresEscape = false, instead, action, onClose, children }: ConfirmProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const { run, isBusy, error } = useAction()
  const [isSlow, setIsSlow] = useState(false)
  const isLocked = isBusy && !isSlow
  const close = () => dialog.current?.close()
  useLayoutEffect(() => dialog.current?.showModal(), [])
  useEffect(() => {
    if (!isBusy) return setIsSlow(false)
    const timer = setTimeout(() => setIsSlow(true), SLOW_MS)
    return () => clearTimeout(timer)
  }, [isBusy])
  return (
    <dialog
      ref={dialog}
      aria-label={title}
      onClose={onClose}
      onCancel={(event) => (isLocked || ignoresEscape) && event.preventDefault()}
      onKeyDown={(event) => ignoresEscape && event.key === 'Escape' && event.preventDefault()}
    >
      <Form onSubmit={() => instead || run(() => action().then(close))}>
        <h2>{title}</h2>
        {children}
        <ErrorNote error={error} />
        {isSlow && (
          <p class="note warn" role="status">
            The node has not responded yet. Closing this dialog does not cancel the change.
          </p>
        )}
        {instead && (
          <div class="row">
            <button
              key={instead.key}
              type="button"
              aria-disabled={isBusy}
              onClick={({ currentTarget: { form } }) =>
                form?.reportValidity() && run(() => instead.action().then(close))
              }
            >
              {instead.verb}
            </button>
          </div>
        )}
        <div class="row end">
          <button type="button" disabled={isLocked} onClick={close}>
            {isSlow ? 'Close' : 'Cancel'}
          </button>
          <button class="primary" aria-disabled={isBusy || instead !== undefined}>
            {isBusy ? 'Working…' : verb}
          </button>
        </div>
      </Form>
    </dialog>
  )
}
