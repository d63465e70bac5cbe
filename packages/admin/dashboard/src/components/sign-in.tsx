import { useState } from 'preact/hooks'
import { type ApiError, token } from '../api/request.ts'
import { ErrorNote, Form, Panel } from './basics.tsx'

/** Reloads, so that nothing of the previous user stays on the page. */
export function switchToken(value: string): void {
  token.set(value)
  location.reload()
}

export function SignIn({ error }: { error: ApiError }) {
  const [value, setValue] = useState('')
  return (
    <main class="sign-in">
      <Panel title="Sign in to base-kv">
        {isSecureContext ? (
          <Form onSubmit={() => switchToken(value.trim())}>
            <label class="field">
              Token
              <input
                type="password"
                required
                pattern="\s*[!-~]+\s*"
                autofocus
                value={value}
                onInput={(event) => setValue(event.currentTarget.value)}
              />
            </label>
            <small>
              Create one with <code>base-kv token create</code>. It is kept until you close this tab.
            </small>
            {token.get() && <ErrorNote error={error} />}
            <button class="primary">Sign in</button>
          </Form>
        ) : (
          <p>This connection would expose your token. Open the dashboard over HTTPS or on localhost.</p>
        )}
      </Panel>
    </main>
  )
}
