/** Notifies the application when a watch disconnects and reconnects. */
import { KvError } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'

export type WatchStatus =
  { readonly connected: true; readonly reason?: undefined } | { readonly connected: false; readonly reason: KvError }

export class StatusReporter {
  readonly #onStatus: ((status: WatchStatus) => void) | undefined
  #state: 'opening' | 'connected' | 'disconnected' = 'opening'
  /** Of the last report. */
  #reason: KvError | undefined

  constructor(onStatus: ((status: WatchStatus) => void) | undefined) {
    this.#onStatus = onStatus
  }

  get isConnected(): boolean {
    return this.#state === 'connected'
  }

  received({ interruption, connecting }: v1.WatchPage): void {
    if (this.#state === 'opening') this.#state = 'connected'
    if (interruption) this.lost(new KvError('TryLater', interruption))
    else if (!connecting) this.established()
  }

  established(): void {
    if (this.#state === 'disconnected') this.#report({ connected: true })
    this.#state = 'connected'
  }

  /** A node closes the connection of a user who has lost access, so the real reason can follow an apparent outage. */
  lost(reason: KvError): void {
    const isDenial = reason.code === 'Unauthenticated' || reason.code === 'PermissionDenied'
    const explainsMore = isDenial && this.#reason !== undefined && this.#reason.code !== reason.code
    if (this.#state === 'connected' || explainsMore) this.#report({ connected: false, reason })
  }

  /** Unlike `lost`, also before the first connection, and again while disconnected. */
  failed(reason: KvError): void {
    this.#report({ connected: false, reason })
  }

  #report(status: WatchStatus): void {
    this.#state = status.connected ? 'connected' : 'disconnected'
    this.#reason = status.reason
    // Deferred, so that an exception of the callback is not taken for a failure of the watch.
    queueMicrotask(() => this.#onStatus?.(status))
  }
}
