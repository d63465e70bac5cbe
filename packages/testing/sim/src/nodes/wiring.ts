/**
 * The network between complete nodes: connections, which deliver in order or not at all, and datagrams, which can be lost,
 * delayed, duplicated or reordered. It also builds all of a node's injected dependencies.
 */
import { KvError, sleep } from '@base-kv/base'
import type { NodeIoDeps } from '@base-kv/daemon'
import {
  type MemoryServer,
  memoryExchange,
  pullSnapshotPath,
  type RpcChannel,
  type Way,
  type RpcServerOptions,
  type ServiceTable,
  type UnaryHandler,
} from '@base-kv/rpc'
import type { Prng } from '../prng.ts'
import type { Machine, Process } from '../stores/machine.ts'
import type { World } from '../stores/world.ts'
import { Cable, type Link } from './cable.ts'

/** A waiting caller drops a connection that has been silent for this long. */
const SILENCE_MS = 2_000
const POLL_MS = 500

export const addressOf = (machine: number): string => `10.0.0.${machine + 1}:7701`
const machineAt = (address: string): number => Number(/^10\.0\.0\.(\d+):7701$/.exec(address)?.[1]) - 1

export type AdminNode = Parameters<NodeIoDeps['startAdminServer']>[1]['node']

/** A process that opens connections. */
export interface Caller {
  readonly name: string
  /** Its machine, or null for a client, which is never partitioned. */
  readonly machine: number | null
  enter(run: () => void): void
}

export class Wiring {
  /** Further addresses of machines: from each to the address that it stands for. */
  readonly aliases = new Map<string, string>()
  /** The numbers of the machines whose firewall passes only TCP. */
  readonly withoutUdp = new Set<number>()
  readonly #world: World
  readonly #prng: Prng
  readonly #callers = new Map<string, Caller>()
  readonly #servers = new Map<Process, MemoryServer>()
  readonly #sockets = new Map<Process, (bytes: Uint8Array) => void>()
  readonly #admins = new WeakMap<Process, AdminNode>()
  /** By 'caller>address': when the return path stopped working. */
  readonly #silentSinceMs = new Map<string, number>()
  readonly #exchange = memoryExchange(
    (from, to) => this.#cable(from, to),
    (from, to) => this.#refuses(from, to),
  )

  constructor(world: World, prng: Prng) {
    this.#world = world
    this.#prng = prng
  }

  /** Starts the periodic detection of dead connections. */
  begin(): void {
    this.#world.heap.after(POLL_MS, () => {
      for (const caller of this.#callers.values())
        for (const machine of this.#world.machines) this.#look(caller, machine)
      this.begin()
    })
  }

  openChannel(caller: Caller, address: string): RpcChannel {
    this.#callers.set(caller.name, caller)
    return this.#exchange.openChannel(caller.name, this.aliases.get(address) ?? address)
  }

  /** Resets a healthy connection. */
  reset(from: number, to: number): void {
    const name = this.#world.machines[from]?.process?.host
    const caller = name === undefined ? undefined : this.#callers.get(name)
    // Promise callbacks run as the process that an event entered last, so each reset needs an event of its own.
    this.#world.heap.after(0, () => caller?.enter(() => this.#exchange.giveUp(caller.name, addressOf(to))))
  }

  /** Resets the connections between two machines, whichever opened them. */
  resetLink(one: number, other: number): void {
    if (one === other) return
    this.reset(one, other)
    this.reset(other, one)
  }

  /** Resets the connections of a client's process to all machines. */
  resetCaller(caller: Caller): void {
    for (const { number } of this.#world.machines)
      this.#world.heap.after(0, () => caller.enter(() => this.#exchange.giveUp(caller.name, addressOf(number))))
  }

  /** A process has ended, and its machine resets the connections to it. */
  ended(process: Process): void {
    this.#servers.get(process)?.vanish()
    this.#servers.delete(process)
    this.#sockets.delete(process)
    this.#exchange.vanish(process.host)
    this.#callers.delete(process.host)
  }

  /** A client's process is gone: its calls are cancelled and never return. */
  callerEnded({ name }: Caller): void {
    this.#exchange.vanish(name)
    this.#callers.delete(name)
  }

  /** What the admin API of that process calls. */
  adminOf(process: Process): AdminNode | undefined {
    return this.#admins.get(process)
  }

  depsOf(process: Process): NodeIoDeps {
    const { machine } = process
    const caller: Caller = {
      name: process.host,
      machine: machine.number,
      enter: (run) => process.enter(run),
    }
    return {
      openStorage: (options, deps) => process.openStorage(options, deps),
      poolReads: process.reads.pool,
      keptFile: (path) => ({
        path,
        read: async () => (process.beforeCall('readFile'), machine.files.get(path)),
        write: (text) =>
          new Promise((resolve) => {
            process.beforeCall('writeFile')
            const finish = (): void => {
              if (machine.areFilesHung) return void process.later(POLL_MS, finish)
              if (!process.effect()) return
              machine.files.set(path, text)
              resolve()
            }
            // The file is synced, and then its directory.
            process.later(this.#prng.gap(machine.syncMs) + 2 * machine.syncDelayMs, finish)
          }),
        putAside: async () => void machine.files.delete(path),
      }),
      openChannel: (address) => withSlowSnapshots(this.openChannel(caller, address), process),
      openDatagrams: async (_bind, { onDatagram }) => {
        this.#sockets.set(process, onDatagram)
        return {
          send: (to, bytes) => {
            if (process.effect()) this.#datagram(machine, machineAt(this.aliases.get(to) ?? to), Buffer.from(bytes))
          },
          close: async () => void this.#sockets.delete(process),
        }
      },
      startRpcServer: async ({ bind, services, admit }) => {
        // The process died during startup, and its remaining code must not take its successor's address.
        if (!process.isAlive) return new Promise(() => {})
        const server = this.#exchange.serve(
          bind,
          services.map((table) => withAdmission(table, admit)),
        )
        this.#servers.set(process, server)
        return { address: bind, setHealth() {}, close: async () => server.close() }
      },
      // Random runs use `adminOf` instead of HTTP. Scripted nodes replace this stub.
      startAdminServer: async ({ bind }, { node }) => {
        this.#admins.set(process, node)
        return { address: bind, call: async () => ({ status: 503, body: new Uint8Array(0) }), close: async () => {} }
      },
    }
  }

  #datagram(from: Machine, to: number, bytes: Uint8Array): void {
    if (to === from.number || this.withoutUdp.has(to) || this.withoutUdp.has(from.number)) return
    const { plan, network } = this.#world
    if (!network.isCalm(from.number, to) && plan.faults.has('corrupt') && this.#prng.chance(0.01)) {
      const at = this.#prng.below(bytes.length)
      bytes[at] = (bytes[at] ?? 0) ^ (1 << this.#prng.below(8))
    }
    this.#world.network.send(from.number, to, (there) => this.#sockets.get(there)?.(bytes))
  }

  #look(caller: Caller, machine: Machine): void {
    const { heap } = this.#world
    const name = `${caller.name}>${machine.number}`
    const isSilent = machine.isPaused || this.#isCut(caller.machine, machine.number)
    if (!isSilent) {
      this.#silentSinceMs.delete(name)
      return
    }
    const sinceMs = this.#silentSinceMs.get(name) ?? heap.now
    this.#silentSinceMs.set(name, sinceMs)
    if (heap.now - sinceMs < SILENCE_MS) return
    this.#silentSinceMs.set(name, heap.now)
    // Use a separate event, so that its consequences are attributed to this caller.
    heap.after(0, () => caller.enter(() => this.#exchange.giveUp(caller.name, addressOf(machine.number))))
  }

  #isCut(one: number | null, other: number | null): boolean {
    const { network } = this.#world
    return one !== null && other !== null && one !== other && (network.isCut(one, other) || network.isCut(other, one))
  }

  /** Either end is a caller's name or an address. */
  #linkOf(from: string, to: string): Link {
    const [sender = null, receiver = null] = [from, to].map((name) => this.#machineOf(name))
    return sender === null || receiver === null ? null : [sender, receiver]
  }

  #refuses(from: string, to: string): boolean {
    const link = this.#linkOf(from, to)
    return link !== null && this.#world.network.refusesConnections(...link)
  }

  #cable(from: string, to: string): Way {
    const callerTo = this.#callers.get(to)
    const receiver = this.#machineOf(to)
    return new Cable(this.#linkOf(from, to), {
      world: this.#world,
      prng: this.#prng,
      arrive: (run) => {
        if (callerTo) return callerTo.enter(run)
        const { process } = this.#world.machines[receiver ?? 0] ?? {}
        if (process) process.enter(run)
        // No process is listening, so the machine refuses the connection.
        else run()
      },
    })
  }

  #machineOf(name: string): number | null {
    const number = this.#callers.get(name)?.machine ?? machineAt(name)
    return Number.isNaN(number) ? null : number
  }
}

/** Delays each part of a snapshot by the machine's `snapshotPartMs`. */
function withSlowSnapshots(channel: RpcChannel, { machine, timers }: Process): RpcChannel {
  const serverStream = channel.serverStream.bind(channel)
  async function* delayed(parts: ReturnType<typeof serverStream>): typeof parts {
    for await (const part of parts) {
      for (let waitedMs = 0; waitedMs < machine.snapshotPartMs; waitedMs += POLL_MS) await sleep(timers, POLL_MS)
      yield part
    }
  }
  channel.serverStream = (path, ...rest) =>
    path === pullSnapshotPath ? delayed(serverStream(path, ...rest)) : serverStream(path, ...rest)
  return channel
}

/** Applies the server's refusals to unary calls. */
function withAdmission(table: ServiceTable, admit: RpcServerOptions['admit']): ServiceTable {
  const unary = Object.entries(table.unary ?? {}).map(([path, handle]): [string, UnaryHandler] => [
    path,
    (body, call, reply) => {
      const verdict = admit?.(call)
      return verdict instanceof KvError ? reply(verdict) : handle(body, call, reply)
    },
  ])
  return { ...table, unary: Object.fromEntries(unary) }
}
