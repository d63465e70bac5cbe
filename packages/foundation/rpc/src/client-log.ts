/** Log lines about MQTT clients, for brokers and nodes. Their text is shortened and escaped, and the warnings that they can cause are throttled. */
import { type Log, type LogFields, silentLog } from '@base-kv/base'
import { throttledWarn } from './throttled-warn.ts'

const TEXT_MAX = 256
/** JSON leaves C1 controls, line separators and bidirectional overrides as they are. */
const CONTROLS = /[\x7f-\x9f\u2028-\u202e\u2066-\u2069]/g

type Fields = Readonly<Record<string, string | null | undefined>>

export type ClientLog = Readonly<Record<'debug' | 'warn', (message: string, fields: Fields) => void>>

export const safeText = (text: string): string =>
  (text.length > TEXT_MAX ? `${text.slice(0, TEXT_MAX)}…` : text).replaceAll(
    CONTROLS,
    (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, '0')}`,
  )

const safe = (fields: Fields): LogFields =>
  Object.fromEntries(Object.entries(fields).flatMap(([name, text]) => (text == null ? [] : [[name, safeText(text)]])))

export function clientLog(log: Log): ClientLog {
  // One budget for each message, so that a flood of one kind does not hide the others.
  const throttles = new Map<string, ReturnType<typeof throttledWarn>>()
  // Only the lines that pass a throttle are escaped.
  const escaping: Log = { ...silentLog, warn: (message, fields) => log.warn(message, safe(fields as Fields)) }
  return {
    debug: (message, fields) => log.debug(message, safe(fields)),
    warn(message, fields) {
      const warn = throttles.get(message) ?? throttledWarn(escaping)
      throttles.set(message, warn)
      warn(message, fields as LogFields)
    },
  }
}
