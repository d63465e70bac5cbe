/** Runs the cases that its parent asks for. A simulation takes over the timers of its process, so one runs at a time. */
import { loadCases } from './cases.ts'
import type { Job, Reply } from './workers.ts'

const cases = await loadCases()
const reply = (message: Reply): void => void process.send?.(message)

async function run({ name, seed }: Job): Promise<Reply> {
  try {
    return { rows: await cases.find((one) => one.name === name)!.run(seed) }
  } catch (thrown) {
    return { error: thrown instanceof Error ? (thrown.stack ?? thrown.message) : String(thrown) }
  }
}

process.on('message', (job: Job) => void run(job).then(reply))
process.on('disconnect', () => process.exit())
reply({ names: cases.map(({ name }) => name) })
