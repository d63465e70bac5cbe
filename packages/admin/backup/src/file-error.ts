import { KvError } from '@base-kv/base'

/** Turns a failed file operation into an error for the operator. Other errors are returned unchanged. */
export function fileError(cause: unknown): unknown {
  if (!(cause instanceof Error) || !('syscall' in cause)) return cause
  const { code, message } = cause as NodeJS.ErrnoException
  if (code === 'ENOSPC' || code === 'EDQUOT')
    return new KvError('NoSpace', message, { hint: 'free disk space, then retry', cause })
  if (code === 'EIO') return new KvError('StorageFailed', message, { hint: 'check the disk', cause })
  return new KvError('BadRequest', message, { hint: 'check the path and its permissions', cause })
}
