import { useLayoutEffect, useRef } from 'preact/hooks'
import { useAction } from '../api/hooks.ts'
import { ErrorNote, Form, type Parent } from './basics.tsx'

interface ConfirmProps extends Parent {
  readonly title: string
  readonly verb: string
  /** For a dialog that holds typed text. */
  readonly ignoresEscape?: boolean
  action(): Promise<unknown>
  onClose(): void
}

/** A modal dialog that runs a change, and stays open with the server's reason if it fails. */
export function Confirm({ title, verb, ignoresEscape = false, action, onClose, children }: ConfirmProps) {
  const dialog = useRef<HTMLDialogElement>(null)
  const { run, isBusy, error } = useAction()
  const close = () => dialog.current?.close()
  useLayoutEffect(() => dialog.current?.showModal(), [])
  return (
    <dialog
      ref={dialog}
      aria-label={title}
      onClose={onClose}
      onCancel={(event) => isBusy && event.preventDefault()}
      onKeyDown={(event) => ignoresEscape && event.key === 'Escape' && event.preventDefault()}
    >
      <Form onSubmit={() => run(() => action().then(close))}>
        <h2>{title}</h2>
        {children}
        <ErrorNote error={error} />
        <div class="row end">
          <button type="button" disabled={isBusy} onClick={close}>
            Cancel
          </button>
          <button class="primary" aria-disabled={isBusy}>
            {isBusy ? 'Working…' : verb}
          </button>
        </div>
      </Form>
    </dialog>
  )
}
