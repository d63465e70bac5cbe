/**
 * The patch to the sources that classic-level ships. It changes no file format, and no result unless a table is corrupt
 * (docs/adr/0022-leveldb-is-patched.md).
 */
import { hash } from 'node:crypto'
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base'
import { type Edit, iteratorEdits } from './iterator-edits.ts'
import { READ_FILES_EDITS } from './read-files.ts'

/** LevelDB's folder in classic-level. */
export const LEVELDB = 'deps/leveldb/leveldb-1.20'
const CRC_SOURCE = `${LEVELDB}/port/port_posix_sse.cc`
const ENV_SOURCE = `${LEVELDB}/util/env_posix.cc`
const TABLE_SOURCE = `${LEVELDB}/table/table.cc`

const EDITS: readonly Edit[] = [
  // Gets no longer count towards the compaction of a table. Iterators still do, in `RecordReadSample`.
  {
    file: `${LEVELDB}/db/db_impl.cc`,
    before: `  if (have_stat_update && current->UpdateStats(stats)) {
    MaybeScheduleCompaction();
  }
`,
    after: '',
  },
  // Freeing the space of large tables can take as long as an election timeout, and every read needs the mutex. No version refers to
  // these files, and their numbers are never used again.
  {
    file: `${LEVELDB}/db/db_impl.cc`,
    before: '  env_->GetChildren(dbname_, &filenames); // Ignoring errors on purpose\n',
    after: `  env_->GetChildren(dbname_, &filenames); // Ignoring errors on purpose
  std::vector<std::string> obsolete;
`,
  },
  {
    file: `${LEVELDB}/db/db_impl.cc`,
    before: `        env_->DeleteFile(dbname_ + "/" + filenames[i]);
      }
    }
  }
`,
    after: `        obsolete.push_back(dbname_ + "/" + filenames[i]);
      }
    }
  }
  mutex_.Unlock();
  for (const std::string& path : obsolete) env_->DeleteFile(path);
  mutex_.Lock();
`,
  },
  // Every block is verified as it is read from its file: by gets, iterators and compactions, and when a table opens.
  { file: `${LEVELDB}/table/format.cc`, before: '  if (options.verify_checksums) {\n', after: '  {\n' },
  // The footer has no checksum, and LevelDB would allocate whatever size it names.
  {
    file: TABLE_SOURCE,
    before: '  // Read the index block\n',
    after: `  for (const BlockHandle& root : {footer.metaindex_handle(), footer.index_handle()}) {
    if (root.offset() > size || root.size() > size || root.offset() + root.size() + kBlockTrailerSize > size) {
      return Status::Corruption("bad block handle");
    }
  }

  // Read the index block
`,
  },
  // LevelDB would silently do without a corrupt filter. The table now fails to open, as it does with a corrupt index.
  {
    file: TABLE_SOURCE,
    before: '  if (!ReadBlock(rep_->file, opt, footer.metaindex_handle(), &contents).ok()) {\n',
    after: `  rep_->status = ReadBlock(rep_->file, opt, footer.metaindex_handle(), &contents);
  if (!rep_->status.ok()) {
`,
  },
  {
    file: TABLE_SOURCE,
    before: '  if (!ReadBlock(rep_->file, opt, filter_handle, &block).ok()) {\n',
    after: `  rep_->status = ReadBlock(rep_->file, opt, filter_handle, &block);
  if (!rep_->status.ok()) {
`,
  },
  {
    file: TABLE_SOURCE,
    before: '    (*table)->ReadMeta(footer);\n',
    after: `    (*table)->ReadMeta(footer);
    if (rep->status.IsCorruption()) {
      s = rep->status;
      delete *table;
      *table = NULL;
    }
`,
  },
  // LevelDB's hardware CRC needs a compiler flag, which would also apply to other code, and to both halves of a universal
  // binary for macOS. Inline assembly needs none. A result of 0 selects the software CRC.
  {
    file: CRC_SOURCE,
    before: '#include "port/port.h"\n',
    after: `#include "port/port.h"

#if defined(__x86_64__)
#include <cpuid.h>
#define CRC_WORD "crc32q %q1, %q0"
#define CRC_BYTE "crc32b %b1, %k0"
static bool HasCrcInstructions() {
  unsigned int eax, ebx, ecx, edx;
  return __get_cpuid(1, &eax, &ebx, &ecx, &edx) && (ecx & (1 << 20)) != 0;
}
#elif defined(__aarch64__) && defined(__APPLE__)
#define CRC_WORD "crc32cx %w0, %w0, %x1"
#define CRC_BYTE "crc32cb %w0, %w0, %w1"
static bool HasCrcInstructions() { return true; }
#elif defined(__aarch64__) && defined(__linux__)
#include <sys/auxv.h>
#define CRC_WORD ".arch_extension crc\\ncrc32cx %w0, %w0, %x1"
#define CRC_BYTE ".arch_extension crc\\ncrc32cb %w0, %w0, %w1"
static bool HasCrcInstructions() { return (getauxval(AT_HWCAP) & HWCAP_CRC32) != 0; }
#endif
`,
  },
  {
    file: CRC_SOURCE,
    before: '#if !defined(LEVELDB_PLATFORM_POSIX_SSE)\n',
    after: `#if defined(CRC_WORD)
  static const bool have = HasCrcInstructions();
  if (!have) {
    return 0;
  }
  uint64_t sum = ~crc;
  for (uint64_t word; size >= 8; buf += 8, size -= 8) {
    memcpy(&word, buf, 8);
    __asm__ volatile(CRC_WORD : "+r"(sum) : "r"(word));
  }
  for (; size > 0; buf++, size--) {
    __asm__ volatile(CRC_BYTE : "+r"(sum) : "r"(static_cast<uint32_t>(*buf)));
  }
  return ~static_cast<uint32_t>(sum);
#elif !defined(LEVELDB_PLATFORM_POSIX_SSE)
`,
  },
  // Mapped tables would make the resident size grow with the data (docs/adr/0016-tables-are-not-mapped.md).
  { file: ENV_SOURCE, before: 'static int mmap_limit = -1;\n', after: 'static int mmap_limit = 0;\n' },
  // On macOS, only F_FULLFSYNC flushes the drive's cache. Some file systems, such as network ones, do not support it.
  {
    file: ENV_SOURCE,
    before: 'class PosixWritableFile : public WritableFile {\n',
    after: `static int SyncToDrive(int fd) {
#if defined(F_FULLFSYNC)
  if (fcntl(fd, F_FULLFSYNC) == 0) return 0;
  if (errno != ENOTSUP && errno != ENOTTY && errno != EINVAL) return -1;
#endif
  return fdatasync(fd);
}

class PosixWritableFile : public WritableFile {
`,
  },
  { file: ENV_SOURCE, before: 'fdatasync(fileno(file_))', after: 'SyncToDrive(fileno(file_))' },
  // The first sync of a write-ahead log also syncs its name, which a file system need not save with the contents.
  {
    file: ENV_SOURCE,
    before: '  FILE* file_;\n\n public:\n  PosixWritableFile',
    after: '  FILE* file_;\n  bool is_first_sync_ = true;\n\n public:\n  PosixWritableFile',
  },
  {
    file: ENV_SOURCE,
    before: '    if (basename.starts_with("MANIFEST")) {\n',
    after: `    const bool is_new_log = is_first_sync_ && filename_.rfind(".log") == filename_.size() - 4;
    is_first_sync_ = false;
    if (is_new_log || basename.starts_with("MANIFEST")) {
`,
  },
  // Each Env has one compaction thread and its own limit on descriptors. The open option `dataThread` selects a second one.
  {
    file: ENV_SOURCE,
    before: 'Env* Env::Default() {\n',
    after: `Env* DataEnv() {
  static Env* const env = new PosixEnv;
  return env;
}

Env* Env::Default() {
`,
  },
  {
    file: 'binding.cc',
    before: '#include <leveldb/filter_policy.h>\n',
    after: `#include <leveldb/filter_policy.h>

namespace leveldb { Env* DataEnv(); }
`,
  },
  {
    file: 'binding.cc',
    before: '    maxFileSize\n  );\n',
    after: `    maxFileSize
  );
  if (BooleanProperty(env, options, "dataThread", false)) worker->options_.env = leveldb::DataEnv();
`,
  },
  ...iteratorEdits(LEVELDB),
  ...READ_FILES_EDITS,
]

/** Identifies the patched sources of this version of classic-level. */
export const patchDigest = (version: string): string => hash('sha256', JSON.stringify([version, EDITS])).slice(0, 16)

/**
 * Patches a copy of classic-level in place. Installed files may be hard links into a store that other projects share.
 * @throws KvError BadConfig if the sources are not the expected ones
 */
export async function applyPatch(copy: string): Promise<void> {
  for (const { file, before, after } of EDITS) {
    const parts = (await readFile(join(copy, file), 'utf8')).split(before)
    if (parts.length !== 2) {
      throw new KvError('BadConfig', `the patch does not apply to ${file} of classic-level`, {
        hint: 'reinstall base-kv, without overriding its version of classic-level',
      })
    }
    await writeFile(join(copy, file), parts.join(after))
  }
}
