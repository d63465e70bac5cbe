/**
 * The part of the patch that bounds the work of an iterator. The stock one looks for the next live key wherever that is, so it
 * steps over every tombstone beyond its bounds and beyond its limit.
 *
 * A page of a patched iterator can have the properties of `PageNotes`.
 */

export interface Edit {
  readonly file: string
  /** Occurs exactly once in the file. */
  readonly before: string
  readonly after: string
}

/** A scan at the head of a queue passes fewer tombstones than this. */
export const TOMBSTONE_STRIDE = 256

export interface PageNotes {
  /** The key of every TOMBSTONE_STRIDE-th tombstone since the last pair, in the order of the scan. */
  readonly tombstones?: readonly Uint8Array[]
  /** The iterator reads only keys, and has ended early because their values exceed its option `valueBytesMax`. */
  readonly isCut?: boolean
  /** With the iterator's option `packs`, the page's one key holds all its keys and values, alternately. Each follows its length, in 32 bits, little-endian. */
  readonly isPacked?: boolean
}

const SPAN_ITERATOR = `namespace {
// Hides the entries outside a span from DBIter, and notes the tombstones inside.
class SpanIterator : public Iterator {
 public:
  SpanIterator(Iterator* base, IteratorSpan* span) : base_(base), span_(span), valid_(false) {}
  virtual ~SpanIterator() { delete base_; }
  virtual bool Valid() const { return valid_; }
  virtual Slice key() const { return base_->key(); }
  virtual Slice value() const { return base_->value(); }
  virtual Status status() const { return base_->status(); }
  virtual void Seek(const Slice& target) { base_->Seek(target); Moved(); }
  virtual void Next() { base_->Next(); Moved(); }
  virtual void Prev() { base_->Prev(); Moved(); }
  virtual void SeekToFirst() { Seek(InternalKey(span_->start, kMaxSequenceNumber, kValueTypeForSeek).Encode()); }
  virtual void SeekToLast() {
    base_->Seek(InternalKey(span_->end, kMaxSequenceNumber, kValueTypeForSeek).Encode());
    if (base_->Valid()) base_->Prev();
    else base_->SeekToLast();
    Moved();
  }

 private:
  void Moved() {
    ParsedInternalKey entry;
    valid_ = base_->Valid();
    // DBIter reports a key that cannot be parsed.
    if (!valid_ || !ParseInternalKey(base_->key(), &entry)) return;
    valid_ = entry.user_key.compare(span_->start) >= 0 && entry.user_key.compare(span_->end) < 0;
    if (valid_ && entry.type == kTypeDeletion && ++span_->skipped % ${TOMBSTONE_STRIDE} == 0) {
      span_->tombstones.push_back(entry.user_key.ToString());
    }
  }

  Iterator* const base_;
  IteratorSpan* const span_;
  bool valid_;
};
}  // namespace

`

/** @param leveldb LevelDB's folder in classic-level */
export function iteratorEdits(leveldb: string): Edit[] {
  const options = `${leveldb}/include/leveldb/options.h`
  const database = `${leveldb}/db/db_impl.cc`
  const append = (file: string, before: string, added: string): Edit => ({ file, before, after: before + added })
  const prepend = (file: string, added: string, before: string): Edit => ({ file, before, after: added + before })
  return [
    append(options, '#include <stddef.h>\n', '#include <string>\n#include <vector>\n'),
    append(
      options,
      'class Snapshot;\n',
      `
struct IteratorSpan {
  std::string start;
  std::string end;
  size_t skipped = 0;
  std::vector<std::string> tombstones;
};
`,
    ),
    prepend(options, '  IteratorSpan* span = NULL;\n\n', '  ReadOptions()\n'),
    prepend(database, SPAN_ITERATOR, 'Iterator* DBImpl::NewIterator(const ReadOptions& options) {\n'),
    append(
      database,
      '  Iterator* iter = NewInternalIterator(options, &latest_snapshot, &seed);\n',
      '  if (options.span != NULL) iter = new SpanIterator(iter, options.span);\n',
    ),
    append('binding.cc', '  bool hasClosed_;\n', '  leveldb::IteratorSpan span_;\n'),
    append(
      'binding.cc',
      '    options_->fill_cache = fillCache;\n',
      `    if (gte != NULL && lt != NULL && lte == NULL) {
      span_.start = *gte;
      span_.end = *lt;
      options_->span = &span_;
    }
`,
    ),
    // With a span, the last key is the one before `lt`.
    {
      file: 'binding.cc',
      before: '    } else if (reverse_ && lt_ != NULL) {\n',
      after: '    } else if (reverse_ && lt_ != NULL && options_->span == NULL) {\n',
    },
    // The limit is tested before the step to the next key.
    {
      file: 'binding.cc',
      before: `      if (!first_) Next();
      else first_ = false;

      if (!Valid() || !Increment()) break;
`,
      after: `      if (!Increment()) break;
      isCut_ = valueBytes_ > valueBytesMax_;
      if (isCut_) break;
      if (!first_) Next();
      else first_ = false;

      if (!Valid()) break;
      span_.skipped = 0;
      if (!values_) valueBytes_ += CurrentValue().size();
`,
    },
    append(
      'binding.cc',
      '  const uint32_t highWaterMarkBytes_;\n',
      '  uint64_t valueBytes_ = 0;\n  uint64_t valueBytesMax_ = 0;\n  bool isCut_ = false;\n  bool packs_ = false;\n',
    ),
    prepend(
      'binding.cc',
      `  iterator->valueBytesMax_ = Uint32Property(env, options, "valueBytesMax", UINT32_MAX);
  iterator->packs_ = BooleanProperty(env, options, "packs", false);
`,
      '  iterator->Attach(env, result);\n',
    ),
    // Creating a Buffer costs more than reading a small pair.
    append(
      'binding.cc',
      '    ok_ = iterator_->ReadMany(size_);\n',
      `    if (iterator_->packs_ && !iterator_->cache_.empty()) {
      size_t bytes = 0;
      for (const Entry& entry : iterator_->cache_) bytes += 8 + entry.key_.size() + entry.value_.size();
      std::string packed;
      packed.reserve(bytes);
      for (const Entry& entry : iterator_->cache_) {
        for (const std::string* part : {&entry.key_, &entry.value_}) {
          for (int shift = 0; shift < 32; shift += 8) packed.push_back(static_cast<char>(part->size() >> shift));
          packed.append(*part);
        }
      }
      iterator_->cache_.assign(1, Entry(leveldb::Slice(), leveldb::Slice()));
      iterator_->cache_[0].key_.swap(packed);
    }
`,
    ),
    { file: 'binding.cc', before: 'private:\n  std::string key_;\n', after: '  std::string key_;\n' },
    prepend(
      'binding.cc',
      `    std::vector<std::string>& tombstones = iterator_->span_.tombstones;
    napi_value note;
    if (!tombstones.empty()) {
      napi_create_array_with_length(env, tombstones.size(), &note);
      for (uint32_t idx = 0; idx < tombstones.size(); idx++) {
        napi_value key;
        napi_create_buffer_copy(env, tombstones[idx].size(), tombstones[idx].data(), NULL, &key);
        napi_set_element(env, note, idx, key);
      }
      napi_set_named_property(env, jsArray, "tombstones", note);
      std::vector<std::string>().swap(tombstones);
    }
    napi_get_boolean(env, true, &note);
    if (iterator_->isCut_) napi_set_named_property(env, jsArray, "isCut", note);
    if (iterator_->packs_ && size > 0) napi_set_named_property(env, jsArray, "isPacked", note);

`,
      '    // TODO: use state_ internally too, replacing ended_?\n',
    ),
  ]
}
