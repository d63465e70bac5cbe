/** The headers and compiler settings that node-gyp would otherwise download. The addon uses only Node-API, so it runs on any version. */
import { existsSync, realpathSync } from 'node:fs'
import { cp, symlink, writeFile } from 'node:fs/promises'
import { createRequire } from 'node:module'
import { dirname, join, resolve } from 'node:path'

/** The part of Node.js's common.gypi that LevelDB needs. */
const COMMON_GYPI = {
  variables: { 'node_engine%': 'v8', 'standalone_static_library%': 0 },
  target_defaults: {
    configurations: { Release: {} },
    cflags: ['-O3', '-fPIC', '-pthread'],
    cflags_cc: ['-std=gnu++20', '-fno-rtti', '-fno-exceptions', '-fno-strict-aliasing'],
    ldflags: ['-pthread'],
    xcode_settings: { CLANG_CXX_LANGUAGE_STANDARD: 'gnu++20', GCC_OPTIMIZATION_LEVEL: '3' },
  },
}

/**
 * Creates the folder that node-gyp calls `nodedir`. Node.js's own files have the settings for every platform, but some
 * distributions and images leave them out.
 */
export async function provideHeaders(folder: string): Promise<void> {
  const prefix = resolve(process.env.npm_config_nodedir || join(realpathSync(process.execPath), '../..'))
  if (existsSync(join(prefix, 'include/node/node_api.h'))) return symlink(prefix, folder)
  const headers = join(folder, 'include/node')
  const source = join(dirname(createRequire(import.meta.url).resolve('node-api-headers')), 'include')
  await cp(source, headers, { recursive: true, dereference: true })
  await writeFile(join(headers, 'common.gypi'), JSON.stringify(COMMON_GYPI))
}
