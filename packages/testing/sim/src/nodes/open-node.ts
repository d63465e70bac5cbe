/** A process that runs a complete node, assembled as in production. Only its I/O is simulated. */
import { assert } from '@base-kv/base'
import { loadNodeConfig, type NodeConfig, startNode } from '@base-kv/daemon'
import type { Machine, Process, Served } from '../stores/machine.ts'
import { addressOf, type Wiring } from './wiring.ts'

export const nameOf = ({ number }: Machine): string => `m${number}`

/** @param service the service of its store; a machine has one disk image */
export async function openNode(process: Process, wiring: Wiring, service: string): Promise<Served> {
  // Several processes may start in one event, and what follows must be attributed to this one.
  await new Promise<void>((resolve) => process.later(0, resolve))
  const node = await startNode(
    configOf(process, service),
    {
      log: process.log,
      onPoison: (error) => process.poisoned(error),
      supportedLevel: process.machine.world.plan.level,
      hasNoFormerPeers: process.machine.dead.length === 0,
    },
    wiring.depsOf(process),
  )
  const store = node.stores.get(service)
  assert(store !== undefined, `a node hosts ${service}`)
  return { store, gateway: node.gateway, stop: () => node.stop() }
}

/** Cached, because a machine restarts many times. */
const configs = new WeakMap<Machine, NodeConfig>()

function configOf({ machine }: Process, service: string): NodeConfig {
  const config = configs.get(machine) ?? makeConfig(machine, service)
  configs.set(machine, config)
  return config
}

function makeConfig(machine: Machine, service: string): NodeConfig {
  const { plan, machines } = machine.world
  return loadNodeConfig({
    env: {},
    overrides: {
      'node.name': nameOf(machine),
      'node.machine': plan.machineNames?.[machine.number],
      // Corrupt packets are detected only if gossip is encrypted.
      'cluster.secret': plan.faults.has('corrupt') ? 'nobody knows it' : undefined,
      'cluster.seeds': machines.map(({ number }) => addressOf(number)),
      'bootstrap.expect': machines.length,
      stores: [service],
      dataDir: '/sim',
      'rpc.bind': addressOf(machine.number),
      'admin.bind': '127.0.0.1:8091',
      insecure: true,
      'raft.tickMs': plan.tickMs,
      'raft.electionTimeoutMs': plan.raft.electionTimeoutMs,
      'raft.heartbeatIntervalMs': plan.raft.heartbeatIntervalMs,
      'storage.flushAgeMs': plan.flushAgeMs,
      'storage.replicaCheckMs': plan.replicaCheckMs ?? 0,
    },
  })
}
