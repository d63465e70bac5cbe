/** Validates what a balancer returns. A custom balancer's mistakes must neither crash the node nor reach a range. */
import type { Evidence, Outcome } from './balancer.ts'

/**
 * @returns the outcome
 * @throws TypeError that names the invalid field
 */
export function checkedOutcome(outcome: Outcome<unknown>): Outcome<unknown> {
  const { moves, waitMs, reason, findings = new Map(), timestamps = new Map() } = outcome
  check(Array.isArray(moves), 'moves', moves, 'an array')
  check(waitMs === null || isDuration(waitMs), 'waitMs', waitMs, 'milliseconds or null')
  check(isText(reason), 'reason', reason, 'a string')
  for (const move of moves) {
    checkEvidence(move)
    check(isCommand(move.command), 'command', move.command, 'a valid command')
  }
  check(findings instanceof Map, 'findings', findings, 'a Map')
  for (const finding of outcome.findings?.values() ?? []) {
    checkEvidence(finding)
    check(['ok', 'waiting', 'blocked'].includes(finding.status), 'status', finding.status, 'ok, waiting or blocked')
    check(isDuration(finding.waitMs ?? 0), 'waitMs', finding.waitMs, 'milliseconds')
  }
  check(timestamps instanceof Map, 'timestamps', timestamps, 'a Map')
  for (const [key, ms] of outcome.timestamps ?? []) {
    check(isText(key) && key.length <= 100 && Number.isFinite(ms), 'a timestamp', key, 'a short key and a number')
  }
  return outcome
}

function checkEvidence({ reason, rule = '', measured = 0, limit = 0 }: Evidence): void {
  check(isText(reason), 'reason', reason, 'a string')
  check(isText(rule), 'rule', rule, 'a string')
  check(typeof measured === 'number', 'measured', measured, 'a number')
  check(typeof limit === 'number', 'limit', limit, 'a number')
}

function check(isValid: boolean, field: string, value: unknown, expected: string): void {
  if (!isValid) throw new TypeError(`${field} is ${shown(value)}; expected ${expected}`)
}

const isDuration = (value: unknown): boolean => typeof value === 'number' && value >= 0

function isCommand(command: unknown): boolean {
  const { kind, store, range, ver, ...rest } = (command ?? {}) as Record<string, unknown>
  if (!isText(store) || !isText(range) || !isVersion(ver)) return false
  switch (kind) {
    case 'changeReplicas':
      return areTexts(rest.voters) && areTexts(rest.learners)
    case 'transferLeader':
      return isText(rest.target)
    case 'split':
      return rest.key instanceof Uint8Array
    case 'merge': {
      const right = (rest.right ?? {}) as Record<string, unknown>
      return isText(right.range) && isVersion(right.ver)
    }
    default:
      return false
  }
}

const isText = (value: unknown): boolean => typeof value === 'string'
const areTexts = (value: unknown): boolean => Array.isArray(value) && value.every(isText)

function isVersion(ver: unknown): boolean {
  const { high, low } = (ver ?? {}) as Record<string, unknown>
  return Number.isInteger(high) && Number.isInteger(low)
}

const shown = (value: unknown): string => JSON.stringify(value)?.slice(0, 200) ?? typeof value
