/** Asks an MQTT broker about one of its clients, over the stream on which the broker sends this node its heartbeats. */
import { KvError, type Timers, withTimeout } from '@base-kv/base'
import type { v1 } from '@base-kv/protocol'

const ANSWER_WITHIN_MS = 3_000

type Question = v1.ClientQuestion.$Properties
type Answer = v1.ClientAnswer.$Properties

/** The questions on one stream. */
export class BrokerQuestions {
  /** The last one on this stream; null if the subscriber is not a broker. */
  heartbeat: v1.BrokerHeartbeat.$Properties | null = null
  readonly #send: (question: Question) => void
  readonly #open = new Map<number, (answer: Answer) => void>()
  #lastNumber = 0

  constructor(send: (question: Question) => void) {
    this.#send = send
  }

  /**
   * @returns null if the client is not connected there
   * @throws KvError DeadlineExceeded
   */
  async ask(question: Question, timers: Timers): Promise<v1.ClientConnection.$Properties | null> {
    const number = ++this.#lastNumber
    let answer: Answer | undefined
    const answered = new Promise((resolve) => this.#open.set(number, (given) => resolve((answer = given))))
    this.#send({ ...question, number })
    await withTimeout(timers, ANSWER_WITHIN_MS, answered)
    this.#open.delete(number)
    if (answer) return answer.connection ?? null
    throw new KvError('DeadlineExceeded', `MQTT broker ${this.heartbeat?.id} did not answer`, {
      hint: 'see `base-kv mqtt list`',
    })
  }

  receive(answer: Answer): void {
    this.#open.get(answer.number ?? 0)?.(answer)
  }
}
