/**
 * The V8 flags and allocator settings of a node or an MQTT broker, which take effect only when a process starts.
 *
 * Each gRPC call allocates many short-lived objects, so the young generation is large from the start. It is collected on the main
 * thread, which then never waits for a helper thread on a busy core. The old generation's growth is limited to bound peak memory.
 *
 * Buffers count towards that growth. Otherwise V8 gives them a small limit of their own, and large values cause one full collection
 * after another. Dead buffers then stay longer, for which a memory limit below 512 MiB has no room.
 *
 * malloc holds all buffers. It uses two arenas instead of one per thread, and returns large buffers to the system at once. It keeps
 * up to 32 MiB of other freed memory, because page faults are expensive on virtual machines.
 *
 * These sizes shrink under a memory limit of less than 1 GiB.
 *
 * Reads that wait for the disk get two thirds of the thread pool, which leaves eight threads to syncs and other work.
 */
import { memoryLimitBytes } from './memory-limit.ts'

const MIB = 1024 * 1024

export interface NodeProcess {
  readonly flags: readonly string[]
  readonly environment: Readonly<Record<string, string>>
}

export function nodeProcess(limitBytes: number | null = memoryLimitBytes()): NodeProcess {
  const limitMib = (limitBytes ?? Infinity) / MIB
  const divisor = limitMib >= 1024 ? 1 : limitMib >= 512 ? 2 : 8
  return {
    flags: [
      `--min-semi-space-size=${16 / divisor}`,
      `--max-semi-space-size=${16 / divisor}`,
      `--initial-old-space-size=${128 / divisor}`,
      '--no-parallel-scavenge',
      `--heap-growing-percent=${Math.max(30, 150 / divisor)}`,
      ...(limitMib >= 512 ? ['--external-memory-accounted-in-global-limit'] : []),
    ],
    environment: {
      UV_THREADPOOL_SIZE: '24',
      MALLOC_ARENA_MAX: '2',
      MALLOC_MMAP_THRESHOLD_: String(MIB / divisor),
      MALLOC_TRIM_THRESHOLD_: String((32 * MIB) / divisor),
    },
  }
}
