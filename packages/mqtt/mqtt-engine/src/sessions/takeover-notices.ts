/**
 * Tells another broker that one of its connections has lost its session. That broker answers when
 * the packets of that connection have taken effect and its session is released.
 */
import { isCleanSession } from '@base-kv/state-client'
import type { v1 } from '@base-kv/protocol'
import type { FailureDetector } from './failure-detector.ts'
import type { Host } from '../host.ts'
import type { Packet } from '../packets/packet.ts'
import { within } from '../within.ts'

/** A broker that has just died delays its clients' next CONNECT by this much. */
const ANSWER_MS = 1_000

export interface TakeoverNotice extends Packet {
  /** See `versionText`. */
  readonly replaces?: string
  /** The successor starts a new session, so a delayed will is due. */
  readonly endsSession?: boolean
  /** The broker that waits for an answer. */
  readonly replyTo?: string
  /** In an answer: the `brokerCounter` of the notice. */
  readonly answers?: number
}

export interface TakeoverNoticesDeps {
  readonly broker: Host
  readonly detector: FailureDetector
  /** Resolves when the connection that the notice replaces, if any, is cleaned up. */
  received(client: string, notice: TakeoverNotice): Promise<void>
}

const takeoverTopic = (broker: string): string => `$SYS/${broker}/takeover/clients`

export const versionText = (version?: v1.SessionVersion.$Properties | null): string =>
  `${version?.incarnation} ${version?.mod}`

export class TakeoverNotices {
  readonly #deps: TakeoverNoticesDeps
  /** By the `brokerCounter` of the notice. */
  readonly #unanswered = new Map<number, () => void>()

  constructor(deps: TakeoverNoticesDeps) {
    const { broker } = (this.#deps = deps)
    broker.mq.on(takeoverTopic(broker.id), (notice: TakeoverNotice, done) => {
      const { payload, replyTo, answers, brokerCounter = 0 } = notice
      const answer = (): void => {
        if (replyTo) this.#emit(replyTo, { payload: Buffer.alloc(0), answers: brokerCounter }, () => {})
      }
      if (answers) this.#unanswered.get(answers)?.()
      else void deps.received(String(payload), notice).then(answer)
      done()
    })
  }

  /**
   * Waits for a bounded time.
   * @returns whether it has waited for an answer, so that the session may have changed
   */
  async send(client: string, session: v1.Session.$Properties, endsSession: boolean): Promise<boolean> {
    const { broker, detector } = this.#deps
    const owner = session.broker ?? ''
    const notice = { payload: Buffer.from(client), replaces: versionText(session.version), endsSession }
    // A clean session counts as detached for as long as it exists.
    if (detector.isSuspect(owner) || (session.detachedMs && !isCleanSession(session))) {
      await within(ANSWER_MS, new Promise((resolve) => this.#emit(owner, notice, resolve)))
      return false
    }
    const number = this.#emit(owner, { ...notice, replyTo: broker.id }, () => {})
    await within(ANSWER_MS, new Promise<void>((resolve) => this.#unanswered.set(number, resolve)))
    this.#unanswered.delete(number)
    return true
  }

  /** @returns its `brokerCounter` */
  #emit(to: string, notice: TakeoverNotice, done: (error?: unknown) => void): number {
    const { broker } = this.#deps
    const brokerCounter = broker.nextNumber()
    broker.mq.emit({ ...notice, topic: takeoverTopic(to), brokerId: takeoverTopic(broker.id), brokerCounter }, done)
    return brokerCounter
  }
}
