/** Faults of complete nodes, in addition to those of stores. */
import type { Prng } from '../prng.ts'
import type { Acts, StoreNemesis } from '../stores/nemesis.ts'
import { readCalls, storageCalls } from '../stores/storage-failures.ts'
import type { World } from '../stores/world.ts'

/** Half or all of the links of one node. */
function someLinks(nemesis: StoreNemesis, prng: Prng): [number, number][] {
  const { number } = nemesis.target()
  const share = prng.pick([0.5, 1])
  return nemesis.pairs().filter((pair) => pair.includes(number) && prng.chance(share))
}

export const nodeFaultsOf =
  (world: World, prng: Prng) =>
  (nemesis: StoreNemesis): Acts => ({
    /** Partitions two nodes from each other, in one direction or both, while they reach all others. */
    partialCut() {
      const { number } = nemesis.target()
      const other = prng.pick(world.machines.filter((machine) => machine.number !== number)).number
      const both = nemesis.pairs().filter((pair) => pair.includes(number) && pair.includes(other))
      nemesis.cut(prng.chance(0.6) ? both : [prng.pick(both)])
    },
    /** Some or all links of one node keep their connections but refuse new ones, as after a missed change of CA. */
    refusedConnections() {
      const links = someLinks(nemesis, prng)
      for (const link of links) world.network.refuseConnections(...link, true)
      nemesis.after(prng.pick([10, 40]), () => links.forEach((link) => world.network.refuseConnections(...link, false)))
    },
    /** One later call of some kinds fails, in this process or the next. */
    failedCall() {
      nemesis.target().failures.failOnce(prng.pick(storageCalls), prng.pick([0, 0, 3, 20]))
    },
    /** All reads fail, or all calls of one kind. */
    failingCalls() {
      const { failures } = nemesis.target()
      failures.failPermanently(prng.chance(0.5) ? readCalls : [prng.pick(storageCalls)])
      nemesis.after(prng.pick([2, 10]), () => failures.repair())
    },
    /** Holds all traffic on some links, each for its own duration, and then delivers it at once. */
    clog() {
      for (const [from, to] of nemesis.pairs())
        if (prng.chance(0.4)) world.network.clog(from, to, world.heap.now + prng.between(100, 5_000))
    },
    /** Blocks the event loop. */
    stall() {
      const machine = nemesis.any()
      if (!machine || machine.isPaused) return
      machine.pause()
      world.heap.after(prng.between(20, 400), () => machine.resume())
    },
    /** Suspends a virtual machine, which also stops its monotonic clock. */
    suspend() {
      const machine = nemesis.any()
      if (!machine || machine.isPaused) return
      const { process, clock } = machine
      const localMs = clock.nowMs
      machine.pause()
      nemesis.after(prng.pick([1, 5, 30]), () => {
        if (machine.process !== process || !machine.isPaused) return
        clock.restartAt(localMs)
        machine.resume()
      })
    },
    lowDisk() {
      const machine = nemesis.any()
      if (!machine) return
      machine.isLow = true
      nemesis.after(prng.pick([2, 10, 60]), () => (machine.isLow = false))
    },
    /** The process ends on its next write, as does each restart until space is freed. */
    fullDisk() {
      const machine = nemesis.any()
      if (!machine) return
      machine.isFull = true
      nemesis.after(prng.pick([2, 10, 60]), () => (machine.isFull = false))
    },
    /** Corrupts a log entry of a stopped machine, for the next process to find. */
    bitRot() {
      const machine = nemesis.any()
      if (!machine || !nemesis.canSpare(machine)) return
      machine.crash('bit rot')
      if (!machine.log.rot(prng, 'e')) return
      machine.mayBeCorrupt = true
      world.coverage.add('bitRot')
    },
    degradedDisk() {
      const machine = nemesis.any()
      if (!machine) return
      machine.syncDelayMs = prng.pick([300, 700, 2_000])
      nemesis.after(prng.pick([10, 40]), () => (machine.syncDelayMs = 0))
    },
    allDisksSlow() {
      const delayMs = prng.pick([600, 2_000])
      for (const machine of world.machines) machine.syncDelayMs = delayMs
      nemesis.after(prng.pick([10, 40]), () => world.machines.forEach((machine) => (machine.syncDelayMs = 0)))
    },
    /** A hang of the log, of the value files, or of the applied data only, which blocks applying in the end. */
    diskHang() {
      const machine = nemesis.any()
      if (!machine) return
      const database = prng.pick([machine.log, machine.data, ...(world.plan.valueFiles ? [machine.values] : [])])
      database.hold()
      nemesis.after(prng.pick([10, 40]), () => database.release())
    },
    /** Some or all links of one node are slow, or pass only small messages. */
    degradedLinks() {
      const how = prng.pick([{ delayMs: 100 }, { delayMs: 700 }, { bytesPerSecond: 5_000 }, { messageBytesMax: 1_400 }])
      const links = someLinks(nemesis, prng)
      for (const [from, to] of links) world.network.degrade(from, to, how)
      nemesis.after(prng.pick([10, 40]), () => links.forEach(([from, to]) => world.network.degrade(from, to, {})))
    },
    /** Compaction is far behind. The limits are as low, for the small writes of a run, as the lowest real one is for large writes. */
    debt() {
      const machine = nemesis.target()
      machine.writeLimit = prng.pick([500, 2_000, 4_000])
      nemesis.after(prng.pick([10, 60]), () => (machine.writeLimit = Infinity))
    },
    slowSnapshots() {
      const machine = nemesis.target()
      machine.snapshotPartMs = prng.pick([2_000, 6_000])
      nemesis.after(prng.pick([10, 60]), () => (machine.snapshotPartMs = 0))
    },
    /** The wiring corrupts one datagram in a hundred. */
    corrupt() {},
  })
