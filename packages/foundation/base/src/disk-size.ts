/** The part of a `statfs` result that gives a file system's size. */
interface BlockCounts {
  readonly frsize: number
  readonly blocks: number
  readonly bavail: number
}

export interface DiskSize {
  /** What a process without privileges may still use. */
  readonly freeBytes: number
  readonly totalBytes: number
}

/** Blocks are counted in units of `frsize`. `bsize` is the preferred size of a transfer, and is 256 times larger on Docker Desktop's bind mounts. */
export function diskSize({ frsize, blocks, bavail }: BlockCounts): DiskSize {
  return { freeBytes: frsize * bavail, totalBytes: frsize * blocks }
}
