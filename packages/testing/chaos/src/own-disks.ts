/** An ext4 image file for each node. Root can fill it, freeze it, or cut its power, which loses unsynced writes. */
import { execFileSync } from 'node:child_process'
import {
  closeSync,
  cpSync,
  existsSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readFileSync,
  renameSync,
  rmSync,
  statfsSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { diskSize } from '@base-kv/base'
import { exitCleanup } from '@base-kv/cli'
import { isMachineRoot } from '@base-kv/test-kit'

const MIB = 1024 * 1024
const DISK_BYTES = 512 * MIB
/** The free space below which nodes must reject writes. It is passed in their environment. */
const LOW_BYTES = 16 * MIB
const FILL_TRIES = 50
/** Appended to the folder's name. The PID identifies the owner. */
const IMAGE = `.image-${process.pid}`

/** EXT4_IOC_SHUTDOWN without flushing the journal. Every Debian has perl, but no command for this. */
const SHUTDOWN =
  'open(my $disk, "<", $ARGV[0]) or die; my $flag = pack("I", 2); ioctl($disk, 0x8004587d, $flag) or die "shutdown: $!"'

/** Why this machine cannot mount disks, or null if it can. */
export function whyNoOwnDisks(): string | null {
  if (!isMachineRoot()) return 'only root may mount a disk'
  if (!existsSync('/dev/loop-control')) return 'this machine has no loop devices'
  try {
    for (const tool of ['mkfs.ext4', 'fsfreeze', 'fallocate', 'losetup', 'perl'])
      execFileSync('which', [tool], { stdio: 'ignore' })
    return null
  } catch {
    return 'one of mkfs.ext4, fsfreeze, fallocate, losetup, perl is missing (Debian packages e2fsprogs, util-linux, mount, perl)'
  }
}

export class OwnDisks implements Disposable {
  readonly #mounted = new Map<number, string>()
  /** For each frozen disk, a guard that thaws it if this process dies. */
  readonly #still = new Map<number, Disposable>()
  #isOver = false

  constructor() {
    removeLeftovers()
    process.env.BASE_KV_STORAGE_DISK_FREE_BYTES_MIN = String(LOW_BYTES)
  }

  /** Puts the node's disk under `folder`, once. */
  mount(number: number, folder: string): void {
    if (this.#mounted.has(number)) return
    mkdirSync(folder, { recursive: true })
    const image = folder + IMAGE
    const file = openSync(image, 'w')
    ftruncateSync(file, DISK_BYTES)
    closeSync(file)
    run('mkfs.ext4', '-q', '-F', '-m', '0', image)
    attach(folder)
    this.#mounted.set(number, folder)
  }

  /** @param completely leave no byte free, instead of about half the node's threshold */
  fill(number: number, completely: boolean): void {
    this.thaw(number)
    const folder = this.#folder(number)
    const leftBytes = completely ? 0 : LOW_BYTES / 2
    // The node writes and removes files meanwhile.
    for (let piece = 0; piece < FILL_TRIES; piece++) {
      const bytes = diskSize(statfsSync(folder)).freeBytes - leftBytes
      if (bytes <= 0) return
      try {
        run('fallocate', '-l', String(bytes), join(folder, `filler-${piece}`))
      } catch {
        // There was less space than reported. What was written stays allocated.
      }
    }
  }

  free(number: number): void {
    this.thaw(number)
    const folder = this.#folder(number)
    for (let piece = 0; piece < FILL_TRIES; piece++) rmSync(join(folder, `filler-${piece}`), { force: true })
    // Otherwise a power cut soon afterwards would restore the files.
    run('sync', '-f', folder)
  }

  /** Freezes the disk. A process that writes to it blocks, and cannot even be killed. */
  freeze(number: number): void {
    if (this.#isOver || this.#still.has(number)) return
    const folder = this.#folder(number)
    this.#still.set(number, exitCleanup('fsfreeze', '-u', folder))
    run('fsfreeze', '-f', folder)
  }

  thaw(number: number): void {
    const will = this.#still.get(number)
    if (!will) return
    this.#still.delete(number)
    run('fsfreeze', '-u', this.#folder(number))
    will[Symbol.dispose]()
  }

  /** Thaws all disks permanently, so that their nodes can exit. */
  thawAll(): void {
    this.#isOver = true
    for (const number of this.#still.keys()) this.thaw(number)
  }

  /** Stops all writes and discards unsynced ones. The node must not respond to any client afterwards. */
  cutPower(number: number): void {
    this.thaw(number)
    run('perl', '-e', SHUTDOWN, this.#folder(number))
  }

  /** Call after a power cut, once no process uses the disk. */
  powerOn(number: number): void {
    const folder = this.#folder(number)
    run('umount', '-l', folder)
    attach(folder)
  }

  /** Keeps the disks' contents in their folders after unmounting. */
  keep(): void {
    for (const [number, folder] of this.#mounted) {
      cpSync(folder, `${folder}~`, { recursive: true, filter: (path) => !path.includes('/filler-') })
      this.#remove(number, folder)
      renameSync(`${folder}~`, `${folder}.kept`)
    }
  }

  [Symbol.dispose](): void {
    this.thawAll()
    for (const [number, folder] of this.#mounted) this.#remove(number, folder)
  }

  #remove(number: number, folder: string): void {
    run('umount', '-l', folder)
    rmSync(folder + IMAGE, { force: true })
    this.#mounted.delete(number)
  }

  #folder(number: number): string {
    const folder = this.#mounted.get(number)
    if (folder === undefined) throw new Error(`node ${number} has no disk of its own`)
    return folder
  }
}

/**
 * Uses a new loop device each time: after a power cut the old one stays dead, and other nodes' namespaces may still have it
 * mounted. It is released with its last mount.
 */
function attach(folder: string): void {
  const device = run('losetup', '--find', '--show', folder + IMAGE).trim()
  run('mount', device, folder)
  run('losetup', '--detach', device)
}

/** Removes the disks of killed runs. */
function removeLeftovers(): void {
  for (const line of readFileSync('/proc/mounts', 'utf8').split('\n')) {
    const [device = '', folder = ''] = line.split(' ')
    const from = `/sys/block/${basename(device)}/loop/backing_file`
    if (!device.startsWith('/dev/loop') || !existsSync(from)) continue
    const image = readFileSync(from, 'utf8').trim()
    const pid = image.startsWith(folder) ? /\.image-(\d+)$/.exec(image)?.[1] : undefined
    if (pid === undefined || existsSync(`/proc/${pid}`)) continue
    run('umount', '-l', folder)
    rmSync(image, { force: true })
  }
}

const run = (command: string, ...args: string[]): string =>
  execFileSync(command, args, { encoding: 'utf8', stdio: ['ignore', 'pipe', 'pipe'] })
