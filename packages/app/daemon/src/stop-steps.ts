/** Shutdown steps, run in reverse order of registration. The current one is reported if shutdown hangs. */
export class StopSteps {
  #steps: { readonly name: string; readonly run: () => Promise<void> | void }[] = []
  #current = ''

  add(name: string, run: () => Promise<void> | void): void {
    this.#steps.push({ name, run })
  }

  /** The name of the step in progress, or empty. */
  get current(): string {
    return this.#current
  }

  /** Runs each step once, sequentially. If one throws, the remaining steps do not run. */
  async run(): Promise<void> {
    for (let step = this.#steps.pop(); step !== undefined; step = this.#steps.pop()) {
      this.#current = step.name
      await step.run()
    }
    this.#current = ''
  }
}
