/**
 * What lies between whole nodes: connections, on which everything arrives in order or not at all, and datagrams, which may
 * be lost, late, doubled or overtaken. Everything that a node uses of a machine comes through the doors made here.
 */
import { assert, KvError } from '@base-kv/base'
import type { NodeDoors } from '@base-kv/daemon'
import {
  type MemoryServer,
  memoryExchange,
  type RpcChannel,
  type Way,
  type RpcServerOptions,
  type ServiceTable,
  type UnaryHandler,
} from '@base-kv/rpc'
import type { Prng } from '../prng.ts'
import type { Machine, Process } from '../whole/machine.ts'
import type { World } from '../whole/world.ts'

/** A connection on which nothing came for so long is given up by whoever waits. */
const SILENCE_MS = 2_000
const LOOK_MS = 500
/** How long a lost piece takes to be sent again. */
const RESENT_MS = 200

export const addressOf = (machine: number): string => `10.0.0.${machine + 1}:7701`
const machineAt = (address: string): number => Number(/^10\.0\.0\.(\d+):7701$/.exec(address)?.[1]) - 1

/** One who opens connections. */
export interface Caller {
  readonly name: string
  /** Where it runs; null: beside all machines, where no cable is ever cut. */
  readonly machine: number | null
  enter(run: () => void): void
}

export class Wiring {
  /** Further addresses of machines: from each to the address that it stands for. */
  readonly aliases = new Map<string, string>()
  readonly #world: World
  readonly #prng: Prng
  readonly #callers = new Map<string, Caller>()
  readonly #servers = new Map<Process, MemoryServer>()
  readonly #sockets = new Map<Process, (bytes: Uint8Array) => void>()
  /** By 'caller>address': since when nothing can come back from there. */
  readonly #silentSinceMs = new Map<string, number>()
  readonly #exchange = memoryExchange((from, to) => this.#cable(from, to))

  constructor(world: World, prng: Prng) {
    this.#world = world
    this.#prng = prng
  }

  /** Whoever waits for an answer finds out now and then that none can come. */
  begin(): void {
    this.#world.heap.after(LOOK_MS, () => {
      for (const caller of this.#callers.values())
        for (const machine of this.#world.machines) this.#look(caller, machine)
      this.begin()
    })
  }

  openChannel(caller: Caller, address: string): RpcChannel {
    this.#callers.set(caller.name, caller)
    return this.#exchange.openChannel(caller.name, this.aliases.get(address) ?? address)
  }

  /** A connection breaks although nothing is wrong. */
  reset(from: number, to: number): void {
    const name = this.#world.machines[from]?.process?.host
    const caller = name === undefined ? undefined : this.#callers.get(name)
    caller?.enter(() => this.#exchange.giveUp(caller.name, addressOf(to)))
  }

  /** A process is gone: the others hear of it from its machine. */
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

  doorsOf(process: Process): NodeDoors {
    const { machine } = process
    const caller: Caller = {
      name: process.host,
      machine: machine.number,
      enter: (run) => process.enter(run),
    }
    return {
      openStorage: (options, deps) => process.openStorage(options, deps),
      keptFile: (path) => ({
        path,
        read: async () => machine.files.get(path),
        write: (text) =>
          new Promise((resolve) => {
            process.later(this.#prng.gap(machine.syncMs), () => {
              if (!process.effect()) return
              machine.files.set(path, text)
              resolve()
            })
          }),
        putAside: async () => void machine.files.delete(path),
      }),
      openChannel: (address) => this.openChannel(caller, address),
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
        // It died in the middle of its start: what is left of its code must not take the address of the next one.
        if (!process.isAlive) return new Promise(() => {})
        const server = this.#exchange.serve(
          bind,
          services.map((table) => withAdmission(table, admit)),
        )
        this.#servers.set(process, server)
        return { address: bind, setHealth() {}, close: async () => server.close() }
      },
      // Random runs do not use the admin API. Scripted nodes replace this stub.
      startAdminServer: async ({ bind }) => ({
        address: bind,
        call: async () => ({ status: 503, body: new Uint8Array(0) }),
        close: async () => {},
      }),
    }
  }

  #datagram(from: Machine, to: number, bytes: Uint8Array): void {
    if (to === from.number) return
    const { plan, calm } = this.#world
    if (!calm && plan.faults.has('corrupt') && this.#prng.chance(0.01)) {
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
    // An event of its own: what follows from it is this caller's.
    heap.after(0, () => caller.enter(() => this.#exchange.giveUp(caller.name, addressOf(machine.number))))
  }

  #isCut(one: number | null, other: number | null): boolean {
    const { network } = this.#world
    return one !== null && other !== null && one !== other && (network.isCut(one, other) || network.isCut(other, one))
  }

  /** Either end is a caller's name or an address. */
  #cable(from: string, to: string): Way {
    const callerTo = this.#callers.get(to)
    const [sender, receiver] = [from, to].map((name) => this.#callers.get(name)?.machine ?? this.#numberAt(name))
    assert(sender !== undefined && receiver !== undefined, 'a cable has two ends')
    return new Cable(this.#world, this.#prng, {
      isCut: () => sender !== null && receiver !== null && this.#world.network.isCut(sender, receiver),
      cloggedMs: () => (sender === null || receiver === null ? 0 : this.#world.network.cloggedMs(sender, receiver)),
      arrive: (run) => {
        if (callerTo) return callerTo.enter(run)
        const { process } = this.#world.machines[receiver ?? 0] ?? {}
        if (process) process.enter(run)
        // Nobody is there: the machine itself refuses.
        else run()
      },
    })
  }

  #numberAt(name: string): number | null {
    const number = machineAt(name)
    return Number.isNaN(number) ? null : number
  }
}

interface Ends {
  isCut(): boolean
  cloggedMs(): number
  arrive(run: () => void): void
}

/** One direction of one connection. */
class Cable implements Way {
  readonly #world: World
  readonly #prng: Prng
  readonly #ends: Ends
  #underWay: (() => void)[] = []
  #isMoving = false

  constructor(world: World, prng: Prng, ends: Ends) {
    this.#world = world
    this.#prng = prng
    this.#ends = ends
  }

  carry(deliver: () => void): void {
    this.#underWay.push(deliver)
    this.#move()
  }

  #move(): void {
    if (this.#isMoving || this.#underWay.length === 0) return
    this.#isMoving = true
    this.#world.heap.after(this.#delayMs, () => {
      this.#isMoving = false
      if (!this.#ends.isCut()) {
        const arrived = this.#underWay
        this.#underWay = []
        for (const deliver of arrived) this.#ends.arrive(deliver)
      }
      this.#move()
    })
  }

  get #delayMs(): number {
    const { plan, calm, coverage } = this.#world
    if (this.#ends.isCut()) return RESENT_MS
    const isResent = !calm && this.#prng.chance(plan.lossShare)
    if (isResent) coverage.add('loss')
    return plan.latencyMs * (0.5 + this.#prng.gap(0.5)) + (isResent ? RESENT_MS : 0) + this.#ends.cloggedMs()
  }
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
