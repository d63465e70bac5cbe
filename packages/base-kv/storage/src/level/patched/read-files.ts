/**
 * The part of the patch that reads several values from their files in one job of the thread pool. Node.js takes three jobs for
 * each value, to open, read and close, and each job waits for a pass of the event loop.
 */
import type { Edit } from './iterator-edits.ts'

export interface FileRead {
  readonly path: string
  readonly offset: number
  readonly into: Uint8Array
}

/**
 * `reads` must not change until the promise resolves.
 * @returns for each read, 0 if it has filled `into`, and otherwise an `errno`. A file that is too short counts as ENOENT.
 */
export type ReadFiles = (reads: readonly FileRead[]) => Promise<number[]>

const READ_FILES = `struct ReadFilesWorker final : public BaseWorker {
  ReadFilesWorker (napi_env env, napi_deferred deferred, napi_value array)
    : BaseWorker(env, NULL, deferred, "base_kv.read_files") {
    napi_create_reference(env, array, 1, &array_);
    uint32_t count = 0;
    napi_get_array_length(env, array, &count);
    reads_.resize(count);
    for (uint32_t idx = 0; idx < count; idx++) {
      Read& read = reads_[idx];
      napi_value element;
      napi_get_element(env, array, idx, &element);
      read.path = StringProperty(env, element, "path");
      napi_get_value_int64(env, GetProperty(env, element, "offset"), &read.offset);
      napi_get_buffer_info(env, GetProperty(env, element, "into"), &read.into, &read.length);
    }
  }

  void DoExecute () override {
    for (Read& read : reads_) {
      const int fd = open(read.path.c_str(), O_RDONLY | O_CLOEXEC);
      if (fd < 0) read.error = errno;
      for (size_t done = 0; read.error == 0 && done < read.length;) {
        const ssize_t bytes = pread(fd, static_cast<char*>(read.into) + done, read.length - done, read.offset + done);
        if (bytes > 0) done += bytes;
        else if (bytes == 0) read.error = ENOENT;
        else if (errno != EINTR) read.error = errno;
      }
      if (fd >= 0) close(fd);
    }
  }

  void HandleOKCallback (napi_env env, napi_deferred deferred) override {
    napi_value errors, error;
    napi_create_array_with_length(env, reads_.size(), &errors);
    for (uint32_t idx = 0; idx < reads_.size(); idx++) {
      napi_create_int32(env, reads_[idx].error, &error);
      napi_set_element(env, errors, idx, error);
    }
    napi_resolve_deferred(env, deferred, errors);
  }

  void DoFinally (napi_env env) override {
    napi_delete_reference(env, array_);
    BaseWorker::DoFinally(env);
  }

private:
  struct Read {
    std::string path;
    int64_t offset = 0;
    void* into = NULL;
    size_t length = 0;
    int error = 0;
  };

  // Keeps the buffers alive.
  napi_ref array_;
  std::vector<Read> reads_;
};

NAPI_METHOD(read_files) {
  NAPI_ARGV(1);
  NAPI_PROMISE();
  (new ReadFilesWorker(env, deferred, argv[0]))->Queue(env);
  return promise;
}

`

const EXPORTS = '/**\n * All exported functions.\n */\nNAPI_INIT() {\n'

export const READ_FILES_EDITS: readonly Edit[] = [
  {
    file: 'binding.cc',
    before: '#include <assert.h>\n',
    after: '#include <assert.h>\n#include <errno.h>\n#include <fcntl.h>\n#include <unistd.h>\n',
  },
  { file: 'binding.cc', before: EXPORTS, after: `${READ_FILES}${EXPORTS}  NAPI_EXPORT_FUNCTION(read_files);\n` },
]
