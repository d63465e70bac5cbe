/**
 * The patch to the sources that classic-level ships. It changes no file format, and no result unless a table is corrupt
 * (docs/adr/0022-leveldb-has-an-optional-patch.md).
 */
import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { KvError } from '@base-kv/base/internal'

/** LevelDB's folder in classic-level. */
export const LEVELDB = 'deps/leveldb/leveldb-1.20'
/** The only file that may be compiled for the CRC instructions. It checks the CPU before it uses them. */
export const CRC_SOURCE = `${LEVELDB}/port/port_posix_sse.cc`
/** A property that only the patched addon exports. Its value is the version of the patch, or `true` for that of 0.7.0. */
export const PATCH_MARK = 'base_kv_patched'
/** Raise it with each change of the edits, because a binary can outlast an upgrade. */
export const PATCH_VERSION = 2

const TABLE_SOURCE = `${LEVELDB}/table/table.cc`

interface Edit {
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly before: string
  readonly after: string
}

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
  // LevelDB has a hardware CRC only for x64, which needs just a compiler flag. A result of 0 selects the software CRC.
  {
    file: CRC_SOURCE,
    before: '#include "port/port.h"\n',
    after: `#include "port/port.h"

#if defined(__aarch64__)
#include <arm_acle.h>
#include <sys/auxv.h>
#endif
`,
  },
  {
    file: CRC_SOURCE,
    before: '#if !defined(LEVELDB_PLATFORM_POSIX_SSE)\n',
    after: `#if defined(__aarch64__)
  static const bool have = (getauxval(AT_HWCAP) & HWCAP_CRC32) != 0;
  if (!have) {
    return 0;
  }
  crc = ~crc;
  for (; size >= 8; buf += 8, size -= 8) {
    uint64_t word;
    memcpy(&word, buf, 8);
    crc = __crc32cd(crc, word);
  }
  for (; size > 0; buf++, size--) {
    crc = __crc32cb(crc, *buf);
  }
  return ~crc;
#elif !defined(LEVELDB_PLATFORM_POSIX_SSE)
`,
  },
  {
    file: 'binding.cc',
    before: 'NAPI_INIT() {\n',
    after: `NAPI_INIT() {
  napi_value patched;
  napi_create_int32(env, ${PATCH_VERSION}, &patched);
  napi_set_named_property(env, exports, "${PATCH_MARK}", patched);
`,
  },
]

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
