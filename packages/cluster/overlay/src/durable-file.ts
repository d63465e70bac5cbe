/** A small file that is replaced atomically. It is injected, because the overlay does no disk I/O itself. */
export interface DurableFile {
  /** The path, for log messages. */
  readonly path: string
  /** undefined when there is none. */
  read(): Promise<string | undefined>
  /** Durable when it resolves. */
  write(text: string): Promise<void>
  /** Quarantines an unreadable file for later inspection. */
  putAside(): Promise<void>
}
