/**
 * Puts each node in its own Linux network namespace, all on one bridge. Moving links to a second bridge partitions the
 * network. Needs `ip` and root, at least in a user namespace.
 */
import { execFileSync } from 'node:child_process'
import { existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { isMachineRoot } from './machine-root.ts'

/** Why this machine cannot create namespaces, or null if it can. */
export function whyNoNetworks(): string | null {
  if (process.getuid?.() !== 0) return 'only root may make network namespaces'
  try {
    ip('netns', 'list')
    return null
  } catch (thrown) {
    return `no network namespaces: ${(thrown as Error).message.split('\n')[0]}`
  }
}

/** Why link faults are unavailable although namespaces work, or null. */
export function whyNoDisturbance(): string | null {
  try {
    execFileSync('nft', ['--version'], { stdio: 'ignore' })
    execFileSync('tc', ['-V'], { stdio: 'ignore' })
    return null
  } catch {
    return 'nft or tc is missing (Debian packages nftables and iproute2)'
  }
}

/** Faults of a link that is up. */
const DISTURBANCES = {
  deaf: { hook: 'input', rule: ['iif', 'eth0', 'drop'] },
  lossy: { hook: 'input', rule: ['iif', 'eth0', 'numgen', 'random', 'mod', '100', '<', '20', 'drop'] },
  doubling: {
    hook: 'output',
    rule: ['oif', 'eth0', 'numgen', 'random', 'mod', '100', '<', '33', 'dup', 'to', 'ip', 'daddr', 'device', 'eth0'],
  },
  slow: { queue: ['tbf', 'rate', '1mbit', 'burst', '16kb', 'latency', '300ms'] },
} as const
export type Disturbance = keyof typeof DISTURBANCES

export class SeparateNetworks implements Disposable {
  /** Addresses by number, from 0. */
  readonly addresses: readonly string[]
  /** Also the name of an interface, of which the kernel takes 15 characters: the longest pid just fits. */
  readonly #tag = `${OWN}${process.pid}`

  readonly #subnet: string

  /** `subnet`: the first three numbers of all addresses. */
  constructor(count: number, subnet = '10.77.0') {
    this.#subnet = subnet
    this.addresses = Array.from({ length: count }, (_, i) => `${subnet}.${i + 11}`)
    removeLeftovers()
    try {
      // The bridges get their own namespace, because the host's firewall may drop their traffic.
      ip('netns', 'add', this.#switch)
      for (const bridge of ['whole', 'apart']) {
        ip('-n', this.#switch, 'link', 'add', bridge, 'type', 'bridge')
        ip('-n', this.#switch, 'link', 'set', bridge, 'up')
      }
      for (const [i, address] of this.addresses.entries()) {
        const name = this.#name(i)
        // `ip netns exec` mounts these files over /etc. Only the host's root may write them.
        if (isMachineRoot()) mkdirSync(etc(name), { recursive: true })
        this.names({})
        ip('netns', 'add', name)
        ip('-n', this.#switch, 'link', 'add', cable(i), 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name)
        ip('-n', this.#switch, 'link', 'set', cable(i), 'master', 'whole', 'up')
        ip('-n', name, 'addr', 'add', `${address}/24`, 'dev', 'eth0')
        ip('-n', name, 'link', 'set', 'eth0', 'up')
        ip('-n', name, 'link', 'set', 'lo', 'up')
      }
    } catch (thrown) {
      this[Symbol.dispose]()
      throw thrown
    }
  }

  /** The prefix that runs a command in namespace `i`. */
  within(i: number): readonly string[] {
    return ['ip', 'netns', 'exec', this.#name(i)]
  }

  /** Connects the host to the main bridge. The subnet must be unused on the host. */
  plugInMachine(): void {
    ip('link', 'add', this.#tag, 'type', 'veth', 'peer', 'name', 'machine', 'netns', this.#switch)
    ip('-n', this.#switch, 'link', 'set', 'machine', 'master', 'whole', 'up')
    ip('addr', 'add', `${this.#subnet}.1/24`, 'dev', this.#tag)
    ip('link', 'set', this.#tag, 'up')
  }

  /** Sets the host names of all namespaces. */
  names(hosts: Readonly<Record<string, string>>): void {
    const lines = Object.entries({ localhost: '127.0.0.1', ...hosts }).map(([name, address]) => `${address} ${name}\n`)
    for (const i of this.addresses.keys()) {
      if (existsSync(etc(this.#name(i)))) writeFileSync(join(etc(this.#name(i)), 'hosts'), lines.join(''))
    }
  }

  /** Partitions these nodes from the rest. They still reach each other. */
  cutOff(numbers: readonly number[]): void {
    for (const i of numbers) ip('-n', this.#switch, 'link', 'set', cable(i), 'master', 'apart')
  }

  /** Reconnects these nodes, or all by default. */
  heal(numbers: Iterable<number> = this.addresses.keys()): void {
    for (const i of numbers) ip('-n', this.#switch, 'link', 'set', cable(i), 'master', 'whole')
  }

  /**
   * Applies a link fault until `calm`. `deaf` drops all incoming packets, `lossy` drops a fifth of them, `doubling` duplicates
   * a third of the outgoing ones, and `slow` queues them for up to 300 ms.
   */
  disturb(i: number, how: Disturbance): void {
    const disturbance = DISTURBANCES[how]
    if ('queue' in disturbance) {
      this.#run(i, 'tc', 'qdisc', 'replace', 'dev', 'eth0', 'root', ...disturbance.queue)
      return
    }
    this.#run(i, 'nft', 'add', 'table', 'ip', how)
    this.#run(i, 'nft', 'add', 'chain', 'ip', how, 'broken', `{ type filter hook ${disturbance.hook} priority 0 ; }`)
    this.#run(i, 'nft', 'add', 'rule', 'ip', how, 'broken', ...disturbance.rule)
  }

  calm(i: number, how: Disturbance): void {
    if (how === 'slow') this.#run(i, 'tc', 'qdisc', 'del', 'dev', 'eth0', 'root')
    else this.#run(i, 'nft', 'delete', 'table', 'ip', how)
  }

  [Symbol.dispose](): void {
    for (const name of [...this.addresses.keys()].map((i) => this.#name(i))) removeNetwork(name)
    removeNetwork(this.#switch)
  }

  #run(i: number, ...command: string[]): void {
    ip('netns', 'exec', this.#name(i), ...command)
  }

  #name = (i: number): string => `${this.#tag}-${i}`
  get #switch(): string {
    return `${this.#tag}-switch`
  }
}

/** The prefix of all namespace names, before the PID. */
const OWN = 'base-kv-'
const cable = (i: number): string => `to${i}`
const etc = (name: string): string => join('/etc/netns', name)

function removeNetwork(name: string): void {
  try {
    ip('netns', 'del', name)
  } catch {
    // It was never created.
  }
  rmSync(etc(name), { recursive: true, force: true })
}

/** Removes the namespaces of killed processes. */
function removeLeftovers(): void {
  for (const name of leftovers(ip('netns', 'list'), (pid) => existsSync(`/proc/${pid}`))) removeNetwork(name)
}

/**
 * Our namespaces whose process has ended.
 * @param list from `ip netns list`: a name per line, perhaps with ` (id: 0)`
 */
export const leftovers = (list: string, isThere: (pid: string) => boolean): readonly string[] =>
  list.split('\n').flatMap((line) => {
    const [name, pid] = new RegExp(`^${OWN}(\\d+)-(?:\\d+|switch)(?= |$)`).exec(line) ?? []
    return name === undefined || pid === undefined || isThere(pid) ? [] : [name]
  })

const ip = (...args: string[]): string =>
  execFileSync('ip', args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })
