/** A program that was written against a release's packages still compiles and loads. */
import { execFileSync } from 'node:child_process'
import { globSync } from 'node:fs'
import { join } from 'node:path'
import { beforeAll, describe, expect, test } from '@jest/globals'
import { root } from '../harness/cli.ts'
import { typeBreaks } from '../harness/released-types.ts'
import { buildRelease, hasRelease, isMixedWith, releaseOf, RELEASES } from '../harness/released.ts'

/** Differences between 0.1.0 and every later release. Remove an entry when it is repaired, and add none. */
const LEVEL_1_DIFFERENCES = [
  // The benchmark no longer reports these.
  /^runBench\(\)\.(clientPut|load|memory\.samples|points\[\]\.(connections|p50Ratio|streams|verdict)) is missing$/,
  // These concern only a program that writes its own stand-in for a call, a storage, a range's state, a node, a resolver
  // or a broker.
  /\(#[01]\)\.transport is now required$/,
  /(storage|storages\.get\(\)|openStorage\(\))\.(compact|enableLevel|level|log\.stats\.syncLatency) is now required$/,
  /^(RangeDeps\.(takeOver|mergeeReady)\(#1\)|sendSnapshot\(#0\))(\.state)?\.(floor|level) is now required$/,
  /startAdminServer\(#1\)\.node\.(health|lifecycle|missingReplicas|client\(\)\.\w+) is now required$/,
  /^(DatagramsOpener|openDatagrams)\(#1\)\.names\.now\(\)\./,
  /^shareSubscriptions\(#0\)\.(un)?subscribe is now required$/,
  // A pair gained an optional third element. It was never what this function returns, and fitted only by its shape.
  /^entriesOf\(\) no longer accepts a Pair$/,
  // `setup` declares only the broker's `id`, so it still accepts a whole broker.
  /^(AedesPersistence|shareSubscriptions\(#1\))\.setup\(#0\)\.\w+ is missing$/,
]

/** 0.3.0 broke programs of 0.2.0. */
const [BEFORE_BREAKS, WITH_BREAKS] = [releaseOf('0.2.0').commit, releaseOf('0.3.0').commit]
/** It passed messages of a type that it did not export to `Store.receive`, which takes only protobuf messages again. */
const REPAIRS = [/([sS]tore|stores\.get\(\))\.receive\(#0\)\[\]\./]

/** A built-in balancer's state is opaque: a program takes it from `initial`, and passes it on. Its shape has changed up to 0.4.0. */
const BALANCER_STATE = /^(rangeLeader|rangeMerge|rangeSplit|replicaCount)\.(initial|balance\(#0\)|balance\(\)\.state)\./
const WITH_EARLIER_STATE = ['0.1.0', '0.1.1', '0.2.0', '0.3.0']

/** The patch to LevelDB now does this. */
const REMOVED = 'keepTablesUnmapped'

/** Snapshots and backups no longer verify their tables first. */
const COPY_VERIFICATION = /\.(checkFiles|givesWay|paceSnapshot) is missing$/

/** The host names apply to every admin route, so they have moved from the options of the key routes to those of the server. */
const KEY_HOST_NAMES = /(keys|KeyRoutesOptions)\.hostNames? is missing$/

for (const { version, commit } of RELEASES.filter(isMixedWith)) {
  const isAvailable = hasRelease(commit)
  if (!isAvailable) process.stderr.write(`skipped, released API: the git history does not contain ${commit}\n`)

  ;(isAvailable ? describe : describe.skip)(`the API of ${version}`, () => {
    let release: string
    let entryPoints: string[]
    beforeAll(async () => {
      release = await buildRelease(commit)
      // The dashboard loads only in a browser.
      entryPoints = globSync('packages/*/*/dist/index.js', { cwd: release }).filter(
        (path) => !path.includes('/dashboard/'),
      )
    }, 600_000)

    test('every exported value loads', () => {
      expect(entryPoints.length).toBeGreaterThan(30)
      const pairs = entryPoints.map((path) => [join(release, path), join(root, path)])
      const script = `for (const paths of ${JSON.stringify(pairs)}) {
        const [released, current] = await Promise.all(paths.map((path) => import(path)))
        for (const name in released) if (!(name in current) && name !== '${REMOVED}') console.log(paths[1], name)
      }`
      expect(execFileSync(process.execPath, ['--input-type=module', '-e', script], { encoding: 'utf8' })).toBe('')
    })

    test('no member is missing, and no argument or option has become required', () => {
      // The example balancer imports its types from `base-kv/balancer`, which only an installed package resolves.
      const breaks = typeBreaks(
        release,
        entryPoints.filter((path) => !path.includes('/leaders-at-home/')),
      )
      const known = [
        ...(version === '0.1.0' ? LEVEL_1_DIFFERENCES : commit === WITH_BREAKS ? REPAIRS : []),
        ...(WITH_EARLIER_STATE.includes(version) ? [BALANCER_STATE] : []),
        ...(version.startsWith('0.1.') ? [] : [KEY_HOST_NAMES]),
      ]
      const unknown = breaks.filter((line) => ![...known, COPY_VERIFICATION].some((pattern) => pattern.test(line)))
      expect(unknown.filter((line) => !line.includes(REMOVED))).toEqual([])
      expect(known.filter((pattern) => !breaks.some((line) => pattern.test(line)))).toEqual([])
    })
  })
}

if (isMixedWith(releaseOf('0.3.0')))
  (hasRelease(WITH_BREAKS) ? test : test.skip)(
    'the comparison finds what 0.3.0 broke',
    async () => {
      const [before, after] = [await buildRelease(BEFORE_BREAKS), await buildRelease(WITH_BREAKS)]
      const entryPoints = ['client', 'store'].map((name) => `packages/base-kv/${name}/dist/index.js`)
      expect(typeBreaks(before, entryPoints, after)).toEqual(
        expect.arrayContaining([
          'openClient() no longer accepts a Client',
          'an override of Store.receive may get #0 without toStore',
        ]),
      )
    },
    600_000,
  )
