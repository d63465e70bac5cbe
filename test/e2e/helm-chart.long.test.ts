/** What the Helm chart renders and refuses. No API server is involved. */
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { parse, parseAllDocuments } from 'yaml'
import { root } from '../harness/cli.ts'
import { chart, hasTools, outputOf, runTool, toolEnvironment } from '../harness/kubernetes/tools.ts'
import { temporaryFolder } from '../harness/temporary-folder.ts'

const PLAIN = { insecure: true }
const TLS = { tls: { secretName: 'tls' }, cluster: { secretName: 'gossip' } }
const BACKUP = { backup: { enabled: true, claimName: 'backups' } }
const RESTORE = { ...BACKUP, bootstrap: { enabled: false }, restore: { from: 'base-kv/20260101T020000Z' } }
const EVERYTHING = {
  ...TLS,
  ...BACKUP,
  auth: { secretName: 'access' },
  jobs: { tokenSecretName: 'token' },
  placement: { zoneFrom: 'nodeLabel', zoneSpread: 'required' },
}

async function helm(args: string[], values: object) {
  using folder = temporaryFolder()
  writeFileSync(join(folder.path, 'values.json'), JSON.stringify(values))
  return await runTool(['helm', ...args, chart, '-f', 'values.json'], {
    env: toolEnvironment(folder.path),
    cwd: folder.path,
  })
}

/** @returns the last object of each kind */
async function render(values: object, release = 'base-kv', namespace = 'kv') {
  const text = outputOf(await helm(['template', release, '--namespace', namespace], values))
  // Kubernetes reads YAML 1.1, in which `on` and `no` are booleans.
  const objects = parseAllDocuments(text, { version: '1.1' }).map((document) => document.toJS())
  return Object.fromEntries(objects.map((object) => [object.kind, object]))
}

const envOf = ({ spec }: { spec: { containers: { env: { name: string; value?: string }[] }[] } }) =>
  Object.fromEntries(spec.containers[0]!.env.map(({ name, value }) => [name, value]))

test('the chart has the version of the package, which includes it', () => {
  const { version, files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))).toMatchObject({ version, appVersion: version })
  expect(files).toContain('deploy')
})

;(hasTools('the Helm chart', ['helm']) ? describe : describe.skip)('helm', () => {
  test.each([PLAIN, EVERYTHING, { ...PLAIN, ...RESTORE }])('lints the chart with %j', async (values) => {
    expect(outputOf(await helm(['lint', '--strict'], values))).not.toMatch(/WARNING|ERROR|fail:/i)
  })

  test.each<[object, string]>([
    [{ insecure: false }, 'set tls.secretName'],
    [TLS, 'not both'],
    [{ insecure: false, tls: TLS.tls }, 'requires cluster.secretName'],
    [{ auth: { secretName: 'access' } }, 'require tls.secretName'],
    [{ ...TLS, insecure: false, jobs: { tokenSecretName: 'token' } }, 'requires auth.secretName'],
    [{ ...EVERYTHING, insecure: false, jobs: { tokenSecretName: 'a', tlsSecretName: 'b' } }, 'not both'],
    [{ replicas: 5 }, 'replicas'],
    [{ replicaCount: 0 }, 'replicaCount'],
    [{ replicaCount: 2 }, 'at least bootstrap.voters'],
    [{ bootstrap: { voters: 2 } }, 'voters'],
    [{ bootstrap: { voters: 1 } }, 'second cluster'],
    [{ bootstrap: { enabled: 'false' } }, 'enabled'],
    [{ ports: { admin: 7701 } }, 'must differ'],
    [{ image: { tag: 1.1 } }, 'tag'],
    [{ persistence: { size: '20m' } }, 'size'],
    [{ fullnameOverride: 'a'.repeat(46) }, 'fullnameOverride'],
    [{ cluster: { name: '$(MACHINE)' } }, 'name'],
    [{ config: { bootstrap: { expect: 1 } } }, 'bootstrap'],
    [{ config: { cluster: { secret: 'in a ConfigMap' } } }, 'secret'],
    [{ extraEnv: [{ name: 'BASE_KV_DATA_DIR', value: '/tmp' }] }, 'extraEnv'],
    [{ backup: { enabled: true } }, 'require backup.claimName'],
    [{ backup: { keep: 0 } }, 'keep'],
    [{ backup: { schedule: 'nightly' } }, 'schedule'],
    [{ ...RESTORE, bootstrap: { enabled: true } }, 'requires bootstrap.enabled=false'],
    [{ ...RESTORE, restore: { from: '../data' } }, 'from'],
  ])('refuses %j', async (values, message) => {
    const result = await helm(['template', 'base-kv'], { ...PLAIN, ...values })
    expect(result).toMatchObject({ ok: false, stderr: expect.stringContaining(message) })
  })

  test('the pod template follows the settings, but not replicaCount or the Jobs', async () => {
    const template = async (values: object) => (await render({ ...PLAIN, ...values })).StatefulSet.spec.template
    const original = await template({})
    expect(await template({ ...BACKUP, replicaCount: 9 })).toEqual(original)
    expect(await template({ config: { log: { level: 'debug' } } })).not.toEqual(original)
  })

  test('text stays text, and numbers stay numbers', async () => {
    const text = `it's "a": {{ .Values }} $(MACHINE) $$ \`id\` # \\ <&>\n---\nkind: x`
    const labels = { a: 'on', b: '007', 'app.kubernetes.io/component': 'other' }
    const config = { kvStoreConfig: { attributes: { text, rack: '0o17' } }, storage: { memoryBytes: 1_000_000_000 } }
    const values = {
      ...TLS,
      ...RESTORE,
      fullnameOverride: 'no',
      tls: { secretName: '123' },
      cluster: { name: '1e3', secretName: 'null' },
      config,
      restore: { from: text },
      podLabels: labels,
      podAnnotations: { text },
      service: { annotations: { text } },
      jobs: { podLabels: labels, podAnnotations: { text } },
      extraEnv: [{ name: 'TEXT', value: text }],
    }
    const { StatefulSet, ConfigMap, Service, Job } = await render(values, 'true', '42')

    expect(parse(ConfigMap.data['node.yaml'])).toEqual(config)
    expect(Service.metadata).toMatchObject({ name: 'no', namespace: '42', annotations: { text } })
    const { template } = StatefulSet.spec
    expect(envOf(template)).toMatchObject({ TEXT: text, BASE_KV_CLUSTER_NAME: '1e3' })
    expect(template.spec.volumes).toContainEqual({ name: 'tls', secret: { secretName: '123', defaultMode: 0o440 } })
    for (const [{ metadata }, component] of [
      [template, 'node'],
      [Job.spec.template, 'restore'],
    ]) {
      expect(metadata).toMatchObject({
        labels: { ...labels, 'app.kubernetes.io/instance': 'true', 'app.kubernetes.io/component': component },
        annotations: { text },
      })
    }
    // Kubernetes turns each $$ back into $.
    expect(Job.spec.template.spec.containers[0].command[2]).toBe(`/backups/${text.split('$').join('$$')}`)
  })

  test('releases in different namespaces get different, valid cluster names, however long', async () => {
    const nameIn = async (namespace: string) =>
      envOf((await render(PLAIN, 'r'.repeat(37), namespace)).StatefulSet.spec.template).BASE_KV_CLUSTER_NAME
    const names = [await nameIn(`${'n'.repeat(62)}1`), await nameIn(`${'n'.repeat(62)}2`)]
    expect(names).toEqual(Array(2).fill(expect.stringMatching(/^\w[\w.-]{62}\w$/)))
    expect(names[0]).not.toBe(names[1])
  })

  test('a restore runs neither nodes nor backups', async () => {
    const { StatefulSet, CronJob } = await render({ ...PLAIN, ...RESTORE })
    expect({ replicas: StatefulSet.spec.replicas, CronJob }).toEqual({ replicas: 0, CronJob: undefined })
  })

  test('a single node does not wait for a quorum without itself', async () => {
    const { StatefulSet } = await render({ ...PLAIN, replicaCount: 1, bootstrap: { voters: 1 } })
    expect(StatefulSet.spec.template.spec.containers[0].lifecycle).toBeUndefined()
  })

  test.each([
    [{}, 'tls'],
    [{ tlsSecretName: 'operator' }, 'operator'],
  ])('with jobs %j, the backup uses the certificate in the Secret "%s"', async (jobs, name) => {
    const { template } = (await render({ ...TLS, ...BACKUP, jobs })).CronJob.spec.jobTemplate.spec
    expect(envOf(template)).toMatchObject({ BASE_KV_TLS_KEY: '/etc/base-kv/client/tls.key' })
    expect(template.spec.volumes).toContainEqual({
      name: 'client',
      projected: { defaultMode: 0o440, sources: [{ secret: { name } }] },
    })
  })

  test('every container has a read-only root file system', async () => {
    const { StatefulSet, CronJob } = await render(EVERYTHING)
    const { Job } = await render({ ...PLAIN, ...RESTORE })
    const containers = [StatefulSet, CronJob.spec.jobTemplate, Job].flatMap(({ spec: { template } }) => [
      ...(template.spec.initContainers ?? []),
      ...template.spec.containers,
    ])
    expect(containers).toMatchObject(Array(4).fill({ securityContext: { readOnlyRootFilesystem: true } }))
  })
})
