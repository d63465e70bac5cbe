import { beforeEach, describe, expect, test } from '@jest/globals'
import { type KvError, limits, logIndex, term } from '@base-kv/base'
import { Proposals } from '../src/write/proposals.ts'

const body = Uint8Array.of(1)
const at = (index: number, inTerm: number) => ({ index: logIndex(index), term: term(inTerm) })

let proposals: Proposals
beforeEach(() => void (proposals = new Proposals()))

/** Collects one command and notes its answers. */
function put(): { answers: string[] } {
  const answers: string[] = []
  proposals.collect({ kind: 1, body, requestId: null }, (error: KvError | null) => answers.push(error?.code ?? 'Ok'))
  return { answers }
}

function propose(index: number, inTerm: number): void {
  const taken = proposals.take()
  if (!taken) throw new Error('nothing to propose')
  proposals.proposed(at(index, inTerm), taken)
}

const apply = (index: number, inTerm: number) => {
  for (const done of proposals.applied(at(index, inTerm)) ?? []) done(null, body)
}

describe('a deferred command', () => {
  function defer(): { answers: string[] } {
    const answers: string[] = []
    proposals.collect({ kind: 2, body, requestId: null }, (error) => answers.push(error?.code ?? 'Ok'), 0, true)
    return { answers }
  }
  const kinds = () => proposals.take()?.commands.map(({ kind }) => kind)

  test('is proposed before the next command, in its entry', () => {
    defer()
    expect([proposals.hasCollected, proposals.waiting, kinds()]).toEqual([false, 0, undefined])
    put()
    defer()
    expect([proposals.waiting, kinds()]).toEqual([3, [2, 1, 2]])
  })

  test('is proposed once it is urgent', () => {
    defer()
    proposals.markUrgent()
    expect([proposals.areUrgent, kinds()]).toEqual([true, [2]])
  })

  test('is proposed once there are enough for an entry', () => {
    for (let i = 0; i < limits.entryCommandsSoft; i++) defer()
    expect(kinds()).toHaveLength(limits.entryCommandsSoft)
  })

  test('is refused when leadership is lost', () => {
    const one = defer()
    proposals.lostLeadership(0, 'deposed')
    expect([one.answers, proposals.waiting]).toEqual([['TryLater'], 0])
  })
})

describe('a command gets exactly one answer', () => {
  test('its own, when its entry is applied, also after leadership was lost', () => {
    const one = put()
    propose(5, 2)
    proposals.lostLeadership(100, 'deposed')
    apply(4, 2)
    expect(one.answers).toEqual([])
    apply(5, 2)
    proposals.expire(10_000, 500)
    expect(one.answers).toEqual(['Ok'])
    expect(proposals.waiting).toBe(0)
  })

  test('"certainly not applied", when another entry took its place', () => {
    const one = put()
    propose(5, 2)
    apply(5, 3)
    expect(one.answers).toEqual(['TryLater'])
  })

  test('"certainly not applied", when it was never proposed', () => {
    const one = put()
    proposals.lostLeadership(0, 'deposed')
    expect(one.answers).toEqual(['TryLater'])
    expect(proposals.waiting).toBe(0)
  })

  test('"unknown", when the leader was deposed and received nothing for an election timeout', () => {
    const one = put()
    propose(5, 2)
    proposals.lostLeadership(100, 'deposed')
    proposals.expire(599, 500)
    expect(one.answers).toEqual([])
    proposals.expire(600, 500)
    expect(one.answers).toEqual(['OutcomeUnknown'])
  })

  test('"unknown", when a snapshot covered its index', () => {
    const one = put()
    propose(5, 2)
    proposals.skippedTo(logIndex(9))
    expect(one.answers).toEqual(['OutcomeUnknown'])
  })

  test('"unknown" for the old one, when a new term of the same leader reuses the index', () => {
    const old = put()
    propose(5, 2)
    proposals.lostLeadership(100, 'deposed')
    proposals.gainedLeadership(logIndex(4))
    const fresh = put()
    propose(5, 4)
    apply(5, 4)
    expect(old.answers).toEqual(['OutcomeUnknown'])
    expect(fresh.answers).toEqual(['Ok'])
  })
})

describe('the queue is bounded', () => {
  test('by count: one too many is refused at once, and room comes back', () => {
    for (let i = 0; i < limits.pendingCommandsMax; i++) put()
    expect(put().answers).toEqual(['TryLater'])
    propose(1, 1)
    apply(1, 1)
    expect(put().answers).toEqual([])
  })

  test('an entry takes no more than its limit', () => {
    for (let i = 0; i < limits.entryCommandsMax + 1; i++) put()
    expect(proposals.take()?.commands).toHaveLength(limits.entryCommandsMax)
    expect(proposals.take()?.commands).toHaveLength(1)
    expect(proposals.take()).toBeNull()
  })

  test('what commands make replicas write is bounded too, but one of them may have more', () => {
    const weights = [2, 0.4, 0.5, 0.2, 0.8, 0].map((share) => share * limits.entryWeightMax)
    for (const weight of weights) proposals.collect({ kind: 1, body, requestId: null }, () => {}, weight)
    const sizes = [1, 2, 3].map(() => proposals.take()?.commands.length)
    expect(sizes).toEqual([1, 2, 3])
    expect(proposals.take()).toBeNull()
  })
})

describe('a command waits to be batched', () => {
  test('unless those before it came one at a time', () => {
    let index = 1
    const lone = (): boolean => {
      put()
      const { isLone } = proposals
      propose(index++, 1)
      return isLone
    }
    expect([1, 2, 3, 4, 5].map(lone)).toEqual([false, false, false, false, true])

    put()
    put()
    expect(proposals.isLone).toBe(false)
    propose(index++, 1)
    expect(lone()).toBe(false)
  })
})
