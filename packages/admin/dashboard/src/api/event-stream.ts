export interface StreamEvent {
  /** `message` if the event has no name. */
  readonly name: string
  readonly data: string
}

/** Parses server-sent events as the node writes them: line feeds only, and one line of data. */
export class EventParser {
  #rest = ''

  /** @returns the events that this chunk completes */
  push(chunk: string): StreamEvent[] {
    const blocks = (this.#rest + chunk).split('\n\n')
    this.#rest = blocks.pop() ?? ''
    return blocks.flatMap((block) => {
      const lines = block.split('\n')
      const field = (name: string) => lines.find((line) => line.startsWith(`${name}: `))?.slice(name.length + 2)
      const data = field('data')
      return data === undefined ? [] : { name: field('event') ?? 'message', data }
    })
  }
}
