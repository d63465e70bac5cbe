/** Implements `Log` with pino: one JSON line per event on standard output. */
import pino from 'pino'
import type { Log, LogFields } from '@base-kv/base'
import { openLogOutput } from './log-output.ts'

export function openLog(level: string): Log {
  const output = openLogOutput((lines) =>
    log.warn('log lines were dropped while standard output was blocked', { lines }),
  )
  const log: Log = wrap(pino({ level, base: null }, output))
  return log
}

function wrap(logger: pino.Logger): Log {
  return {
    debug: (message, fields) => logger.debug(fields ?? {}, message),
    info: (message, fields) => logger.info(fields ?? {}, message),
    warn: (message, fields) => logger.warn(fields ?? {}, message),
    error: (message, fields) => logger.error(fields ?? {}, message),
    child: (fields: LogFields) => wrap(logger.child(fields)),
  }
}
