/** Advice for errors of the operating system that do not mean a faulty disk. LevelDB reports only their text, without a code. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [/\bENFILE:|: Too many open files in system/, "raise the system's limit on open files (sysctl fs.file-max)"],
  [
    /\bEMFILE\b|: (?:Too many open files|No file descriptors available)/,
    'raise the limit on open files (`ulimit -n`, or LimitNOFILE with systemd)',
  ],
  [/\bENOSPC:|: No space left on device/, 'free disk space or inodes'],
  [/\bEDQUOT:|: (?:Dis[ck] q|Q)uota exceeded/, 'free disk space or raise the disk quota'],
  [/\bEFBIG:|: File too large/, 'raise the limit on file size (`ulimit -f`)'],
  [/\bENOMEM\b|: (?:Cannot allocate memory|Out of memory)/, 'free memory or raise the memory limit'],
  [
    /\bE(?:ACCES|PERM):|: (?:Permission denied|Operation not permitted)/,
    'correct the owner and permissions of the file and its directory',
  ],
  [
    /\bEROFS:|: Read-only file system/,
    'mount the file system writable (`dmesg` shows if a disk error made it read-only)',
  ],
]

/** @returns undefined if the message names no such error */
export const systemRemedy = (message: string): string | undefined =>
  remedies.find(([pattern]) => pattern.test(message))?.[1]
