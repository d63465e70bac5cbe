/** What the Helm chart renders and refuses. No API server is involved. */
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from '@jest/globals'
import { parse, parseAllDocuments } from 'yaml'
import { root, runCli } from '../harness/cli.ts'
import { releasedChart } from '../harness/kubernetes/released-chart.ts'
import { chart, hasTools, outputOf, runTool, toolEnvironment } from '../harness/kubernetes/tools.ts'
import { hasRelease, PREVIOUS_RELEASE } from '../harness/released.ts'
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

const MQTT = { enabled: true }
const SECURE_MQTT = {
  enabled: true,
  listeners: { tcp: { enabled: false }, tls: { enabled: true }, wss: { enabled: true, servicePort: 443 } },
  certificateSecretName: 'listener',
  usersSecretName: 'users',
  credentials: { tokenSecretName: 'broker-token' },
}
const ADDITIONS = {
  mqtt: SECURE_MQTT,
  podMonitor: { enabled: true, tokenSecretName: 'prometheus' },
  networkPolicy: { enabled: true },
}
const DIGEST = `sha256:${'a'.repeat(64)}`
const IMAGE = { image: { repository: 'registry.example.com/base-kv' } }

async function helm(args: string[], values: object, directory = chart) {
  using folder = temporaryFolder()
  writeFileSync(join(folder.path, 'values.json'), JSON.stringify({ ...IMAGE, ...values }))
  return await runTool(['helm', ...args, directory, '-f', 'values.json'], {
    env: toolEnvironment(folder.path),
    cwd: folder.path,
  })
}

// Kubernetes reads YAML 1.1, in which `on` and `no` are booleans.
const objectsIn = (text: string) =>
  parseAllDocuments(text, { version: '1.1' }).flatMap((document) => document.toJS() ?? [])

/** @returns the last object of each kind, and under `mqtt` those of the brokers */
async function render(values: object, release = 'base-kv', namespace = 'kv', directory = chart) {
  const objects = objectsIn(outputOf(await helm(['template', release, '--namespace', namespace], values, directory)))
  const byKind = (ofBrokers: boolean) =>
    Object.fromEntries(
      objects
        .filter(({ metadata }) => (metadata.labels['app.kubernetes.io/component'] === 'mqtt') === ofBrokers)
        .map((object) => [object.kind, object]),
    )
  return Object.assign(byKind(false), { mqtt: byKind(true) })
}

/** Renders a parent chart that depends on this one under each alias. */
async function renderParent(aliases: string[], values: object, flags: string[] = []) {
  using folder = temporaryFolder()
  cpSync(chart, join(folder.path, 'charts/base-kv'), { recursive: true })
  const dependencies = aliases.map((alias) => ({ name: 'base-kv', version: '*', alias, condition: `${alias}.enabled` }))
  writeFileSync(
    join(folder.path, 'Chart.yaml'),
    JSON.stringify({ apiVersion: 'v2', name: 'shop', version: '1.0.0', dependencies }),
  )
  mkdirSync(join(folder.path, 'templates'))
  const endpoints = `{{ with .Subcharts.orders }}{{ include "base-kv.seeds" . }}{{ end }}`
  writeFileSync(
    join(folder.path, 'templates/shop.yaml'),
    `{ apiVersion: v1, kind: ConfigMap, metadata: { name: parent }, data: { endpoints: "${endpoints}" } }`,
  )
  return await helm(['template', 'shop', ...flags], values, folder.path)
}

const envOf = ({ spec }: { spec: { containers: { env: { name: string; value?: string }[] }[] } }) =>
  Object.fromEntries(spec.containers[0]!.env.map(({ name, value }) => [name, value]))

test('the chart has the version of the package, which includes it', () => {
  const { version, files } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'))
  expect(parse(readFileSync(join(chart, 'Chart.yaml'), 'utf8'))).toMatchObject({ version, appVersion: version })
  expect(files).toContain('deploy')
})

;(hasTools('the Helm chart', ['helm']) ? describe : describe.skip)('helm', () => {
  test.each([PLAIN, { ...EVERYTHING, ...ADDITIONS }, { ...PLAIN, ...RESTORE }])(
    'lints the chart with %j',
    async (values) => {
      expect(outputOf(await helm(['lint', '--strict'], values))).not.toMatch(/WARNING|ERROR|fail:/i)
    },
  )

  test.each<[object, string]>([
    [{ insecure: false }, 'set tls.secretName'],
    [TLS, 'not both'],
    [{ insecure: false, tls: TLS.tls }, 'requires cluster.secretName'],
    [{ auth: { secretName: 'access' } }, 'requires tls.secretName'],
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
    [{ config: { bootstrap: { expect: 1 } } }, 'remove config.bootstrap'],
    [{ config: { admin: { bind: ':1' } } }, 'remove config.admin.bind'],
    [{ config: { dataDir: '/x' } }, 'remove config.dataDir: the chart sets it'],
    [{ config: { cluster: { secret: 'in a ConfigMap' } } }, 'remove config.cluster.secret'],
    [{ extraEnv: [{ name: 'BASE_KV_NODE_PROCESSES', value: '2' }] }, 'one node in each pod'],
    [{ extraEnv: [{ name: 'BASE_KV_DATA_DIR', value: '/tmp' }] }, 'remove BASE_KV_DATA_DIR from extraEnv'],
    [{ backup: { enabled: true } }, 'require backup.claimName'],
    [{ backup: { keep: 0 } }, 'keep'],
    [{ backup: { schedule: 'nightly' } }, 'schedule'],
    [{ ...RESTORE, bootstrap: { enabled: true } }, 'requires bootstrap.enabled=false'],
    [{ ...RESTORE, restore: { from: '../data' } }, 'from'],
    [{ image: {} }, 'no base-kv image is published'],
    [{ enabled: false }, 'only in a subchart'],
    [{ jobs: { tlsSecretName: 'operator' } }, 'jobs.tlsSecretName requires tls.secretName'],
    [{ service: { type: 'ExternalName' } }, 'type'],
    [{ service: { externalTrafficPolicy: 'Local' } }, 'requires the type NodePort'],
    [{ placement: { affinity: { nodeSelector: {} } } }, 'affinity'],
    [{ extraVolumes: [{ name: 'data', emptyDir: {} }] }, 'rename the volume "data" in extraVolumes'],
    [{ extraVolumeMounts: [{ name: 'a', mountPath: '/a' }] }, 'add it to extraVolumes'],
    [{ extraVolumeMounts: [{ name: 'tls', mountPath: '/a' }] }, 'add it to extraVolumes'],
    [{ mqtt: { ...MQTT, extraVolumeMounts: [{ name: 'data', mountPath: '/a' }] } }, 'add it to mqtt.extraVolumes'],
    [{ image: { repository: 'registry:5000/base-kv:0.3.0' } }, 'move it to image.tag'],
    [{ networkPolicy: { clients: [{}] } }, 'clients'],
    [{ ...EVERYTHING, insecure: false, podMonitor: { enabled: true } }, 'set podMonitor.tokenSecretName'],
    [{ ...EVERYTHING, insecure: false, mqtt: { ...MQTT, usersSecretName: 'a' } }, 'set mqtt.credentials.token'],
    [{ ...TLS, insecure: false, mqtt: MQTT }, 'set mqtt.usersSecretName'],
    [{ mqtt: { ...MQTT, credentials: { tokenSecretName: 'token' } } }, 'requires auth.secretName'],
    [{ mqtt: { ...MQTT, listeners: { tcp: { enabled: false } } } }, 'at least one'],
    [{ mqtt: { ...MQTT, listeners: { wss: { enabled: true } } } }, 'require mqtt.certificateSecretName'],
    [{ mqtt: { ...MQTT, certificateSecretName: 'listener' } }, 'no listener uses TLS'],
    [{ mqtt: { ...MQTT, adminPort: 1883 } }, 'must differ'],
    [{ mqtt: { ...MQTT, listeners: { ws: { enabled: true, servicePort: 1883 } } } }, 'must differ'],
    [{ mqtt: { ...MQTT, listeners: { tcp: { nodePort: 30000 } } } }, 'requires mqtt.service.type'],
    [{ mqtt: { ...MQTT, service: { loadBalancerClass: 'a' } } }, 'require the type LoadBalancer'],
    [{ mqtt: { ...MQTT, listeners: null } }, '--reset-then-reuse-values'],
    [{ mqtt: { config: { mqtt: { id: 'shared' } } } }, 'remove mqtt.config.mqtt.id'],
    [
      { mqtt: { extraEnv: [{ name: 'BASE_KV_MQTT_ID', value: 'shared' }] } },
      'remove BASE_KV_MQTT_ID from mqtt.extraEnv',
    ],
    [{ mqtt: MQTT, config: { stores: ['kv.store', 'dist.worker'] } }, 'need the service inbox.store'],
  ])('refuses %j', async (values, message) => {
    const result = await helm(['template', 'base-kv'], { ...PLAIN, ...values })
    expect(result).toMatchObject({ ok: false, stderr: expect.stringContaining(message) })
  })

  test.each([
    [{ repository: 'registry:5000/base-kv', tag: '1' }, 'registry:5000/base-kv:1'],
    [{ repository: 'base-kv:1', digest: DIGEST }, `base-kv:1@${DIGEST}`],
  ])('accepts the image %j, and a second mount of its own volume', async (image, reference) => {
    const mount = { name: 'tmp', mountPath: '/var/tmp' }
    const { StatefulSet } = await render({ ...PLAIN, image, extraVolumeMounts: [mount] })
    expect(StatefulSet.spec.template.spec.containers[0]).toMatchObject({
      image: reference,
      volumeMounts: expect.arrayContaining([mount]),
    })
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
    expect(Job.spec.template.spec.containers[0].command[3]).toBe(`/backups/${text.split('$').join('$$')}`)
  })

  test('releases in different namespaces get different, valid cluster names, however long', async () => {
    const nameIn = async (namespace: string) =>
      envOf((await render(PLAIN, 'r'.repeat(37), namespace)).StatefulSet.spec.template).BASE_KV_CLUSTER_NAME
    const names = [await nameIn(`${'n'.repeat(62)}1`), await nameIn(`${'n'.repeat(62)}2`)]
    expect(names).toEqual(Array(2).fill(expect.stringMatching(/^\w[\w.-]{62}\w$/)))
    expect(names[0]).not.toBe(names[1])
  })

  test('with an ID, a restore has a volume and a Job for every pod', async () => {
    const values = { ...PLAIN, ...RESTORE, replicaCount: 4, restore: { ...RESTORE.restore, id: 1_798_580_000 } }
    const objects = objectsIn(outputOf(await helm(['template', 'base-kv'], values)))
    const pods = [0, 1, 2, 3].map((ordinal) => `base-kv-${ordinal}`)
    const ofKind = (wanted: string) => objects.filter(({ kind }) => kind === wanted)
    expect(ofKind('PersistentVolumeClaim').map(({ metadata }) => metadata.name)).toEqual(
      pods.map((pod) => `data-${pod}`),
    )
    expect(ofKind('Job').map(({ spec }) => spec.template.spec)).toMatchObject(
      pods.map((pod) => ({
        containers: [
          {
            command: expect.arrayContaining([`--nodes=${pods.join()}`, '--id=1798580000']),
            env: expect.arrayContaining([{ name: 'BASE_KV_NODE_NAME', value: pod }]),
          },
        ],
        volumes: expect.arrayContaining([{ name: 'data', persistentVolumeClaim: { claimName: `data-${pod}` } }]),
      })),
    )
  })

  test.each([
    {},
    { zoneSpread: 'required', nodeSelector: { disk: 'fast' }, affinity: { nodeAffinity: { any: 'term' } } },
    { zoneSpread: 'none', onePodPerMachine: false },
  ])('the Jobs that create the volumes are placed like the nodes with %j', async (placement) => {
    const values = { ...PLAIN, ...RESTORE, placement, restore: { ...RESTORE.restore, id: 1_798_580_000 } }
    const objects = objectsIn(outputOf(await helm(['template', 'base-kv'], values)))
    const placements = (wanted: string): string[] =>
      objects
        .filter(({ kind }) => kind === wanted)
        .map(({ spec }) => spec.template.spec)
        .map((pod) => JSON.stringify([pod.nodeSelector, pod.affinity, pod.topologySpreadConstraints]))
    expect(placements('Job')).toEqual(Array(3).fill(placements('StatefulSet')[0]!.replaceAll('"node"', '"restore"')))
  })

  test('the CLI accepts the commands of the restore Job and the brokers', async () => {
    const restore = { ...RESTORE.restore, id: 1_798_580_000 }
    const { Job, mqtt } = await render({ ...PLAIN, ...RESTORE, restore, mqtt: MQTT })
    for (const { spec } of [Job, mqtt.StatefulSet]) {
      const { stderr } = await runCli(spec.template.spec.containers[0].command.slice(1))
      // It gets as far as the files that only a pod has.
      expect(stderr).toMatch(/\/etc\/base-kv\/chart\/|\/backups\//)
    }
  })

  test('a restore runs no nodes, brokers or backups', async () => {
    const { StatefulSet, CronJob, mqtt } = await render({ ...PLAIN, ...RESTORE, mqtt: MQTT })
    expect(mqtt.StatefulSet.spec.replicas).toBe(0)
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
    const { StatefulSet, CronJob, mqtt } = await render({ ...EVERYTHING, ...ADDITIONS })
    const { Job } = await render({ ...PLAIN, ...RESTORE })
    const containers = [StatefulSet, mqtt.StatefulSet, CronJob.spec.jobTemplate, Job].flatMap(
      ({ spec: { template } }) => [...(template.spec.initContainers ?? []), ...template.spec.containers],
    )
    expect(containers).toMatchObject(Array(5).fill({ securityContext: { readOnlyRootFilesystem: true } }))
  })

  test.each([
    [{ repository: 'base-kv' }, expect.stringMatching(/^base-kv:\d/)],
    [{ pullPolicy: 'Never' }, expect.stringMatching(/^base-kv:\d/)],
    [{ tag: 'latest' }, 'base-kv:latest'],
    [{ digest: `sha256:${'0'.repeat(64)}` }, `base-kv@sha256:${'0'.repeat(64)}`],
  ])('accepts the local image %j', async (image, expected) => {
    const { StatefulSet } = await render({ ...PLAIN, image })
    expect(StatefulSet.spec.template.spec.containers[0].image).toEqual(expected)
  })

  const { version, commit } = PREVIOUS_RELEASE
  ;(hasRelease(commit) ? test : test.skip).each([PLAIN, EVERYTHING, { ...PLAIN, ...RESTORE }])(
    `renders the same workloads as chart ${version} for %j, also with its defaults as in --reuse-values`,
    async (given) => {
      using folder = temporaryFolder()
      const released = releasedChart(commit, folder.path)
      // The chart of 0.8.0 calls `backup restore` by its former name.
      const job = join(released, 'templates/restore.yaml')
      writeFileSync(job, readFileSync(job, 'utf8').replace(/- base-kv(\s+)- restore/, '- base-kv$1- backup$1- restore'))
      const reused = join(folder.path, 'reused')
      cpSync(chart, reused, { recursive: true })
      cpSync(join(released, 'values.yaml'), join(reused, 'values.yaml'))
      const specs = async (directory: string) => {
        const objects = await render({ ...given, image: { tag: 'same' } }, 'a', 'kv', directory)
        return ['StatefulSet', 'Job', 'CronJob', 'PersistentVolumeClaim', 'PodDisruptionBudget'].map((kind) => [
          objects[kind]?.metadata.name,
          objects[kind]?.spec,
        ])
      }
      const expected = await specs(released)
      expect(await specs(chart)).toEqual(expected)
      expect(await specs(reused)).toEqual(expected)
    },
  )

  test('brokers, monitors and policies are off by default, and enabling them restarts no node', async () => {
    const { mqtt, PodMonitor, NetworkPolicy, StatefulSet } = await render(EVERYTHING)
    expect([mqtt, PodMonitor, NetworkPolicy]).toEqual([{}, undefined, undefined])
    expect((await render({ ...EVERYTHING, ...ADDITIONS })).StatefulSet).toEqual(StatefulSet)
  })

  test('nodes answer to the names of their Services, and to those that the values add', async () => {
    const config = { admin: { hostNames: ['a.example.com', 'b.example.com'] } }
    const { ConfigMap } = await render({ ...PLAIN, clusterDomain: 'k8s.example.com', config })
    const hosts = ['base-kv', 'base-kv-headless', '<pod>.base-kv-headless']
    expect(ConfigMap.data['host-names'].split(',')).toEqual([
      ...hosts.flatMap((host) => [host, `${host}.kv`, `${host}.kv.svc.k8s.example.com`]),
      ...config.admin.hostNames,
    ])
  })

  test('only brokers without users run as insecure', async () => {
    const insecureWith = async (mqtt: object) =>
      envOf((await render({ ...PLAIN, mqtt })).mqtt.StatefulSet.spec.template).BASE_KV_INSECURE
    expect(await insecureWith(MQTT)).toBe('true')
    expect(await insecureWith({ ...MQTT, usersSecretName: 'users' })).toBeUndefined()
  })

  test('brokers get their listeners and their own credentials, and restart when their settings change', async () => {
    const config = { mqtt: { sessionExpiryMs: '7d' } }
    const service = { type: 'LoadBalancer', loadBalancerSourceRanges: ['192.0.2.0/24'] }
    const { mqtt, ConfigMap } = await render({ ...EVERYTHING, mqtt: { ...SECURE_MQTT, config, service } })
    const { template } = mqtt.StatefulSet.spec
    expect(parse(ConfigMap.data['broker.yaml'])).toEqual(config)
    expect(Object.keys(envOf(template)).filter((name) => /BIND|KEY|TOKEN/.test(name))).toEqual(
      ['TOKEN_FILE', 'MQTT_TLS_BIND', 'MQTT_WSS_BIND', 'MQTT_ADMIN_BIND', 'MQTT_TLS_KEY'].map(
        (name) => `BASE_KV_${name}`,
      ),
    )
    expect(mqtt.Service.spec).toMatchObject({
      ...service,
      ports: [
        { port: 8883, targetPort: 'mqtt-tls' },
        { port: 443, targetPort: 'mqtt-wss' },
      ],
    })
    const templateWith = async (values: object) =>
      (await render({ ...EVERYTHING, mqtt: { ...SECURE_MQTT, ...values } })).mqtt.StatefulSet.spec.template
    expect(await templateWith({ config, replicaCount: 7 })).toEqual(template)
    expect(await templateWith({})).not.toEqual(template)
  })

  test('affinity adds to onePodPerMachine, and brokers inherit the placement that they do not override', async () => {
    const nodeAffinity = { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: {} }] }
    const term = { topologyKey: 'rack', labelSelector: { matchLabels: { app: 'other' } } }
    const affinity = { nodeAffinity, podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } }
    const tolerations = [{ operator: 'Exists' }]
    const { StatefulSet, CronJob, mqtt } = await render({
      ...PLAIN,
      ...BACKUP,
      placement: { affinity, tolerations, nodeSelector: { disk: 'ssd' } },
      mqtt: { ...MQTT, placement: { onePodPerMachine: false, nodeSelector: {} } },
    })
    const own = { topologyKey: 'kubernetes.io/hostname', labelSelector: StatefulSet.spec.selector }
    expect(StatefulSet.spec.template.spec.affinity).toEqual({
      nodeAffinity,
      podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [own, term] },
    })
    expect(CronJob.spec.jobTemplate.spec.template.spec.affinity).toEqual({ nodeAffinity })
    const broker = mqtt.StatefulSet.spec.template.spec
    expect([broker.affinity, broker.tolerations, broker.nodeSelector]).toEqual([affinity, tolerations, undefined])
  })

  test('nodes, the restore Job and brokers mount extra volumes', async () => {
    const extra = (name: string) => ({
      extraVolumes: [{ name, configMap: { name } }],
      extraVolumeMounts: [{ name, mountPath: `/${name}` }],
    })
    const values = {
      ...TLS,
      ...RESTORE,
      ...extra('plugins'),
      mqtt: { ...MQTT, usersSecretName: 'a', ...extra('other') },
    }
    const { StatefulSet, Job, mqtt } = await render(values)
    const found = [StatefulSet, Job, mqtt.StatefulSet].map(({ spec: { template } }) => ({
      extraVolumes: template.spec.volumes.slice(-1),
      extraVolumeMounts: template.spec.containers[0].volumeMounts.slice(-1),
    }))
    expect(found).toEqual([extra('plugins'), extra('plugins'), extra('other')])
  })

  test('the PodMonitors scrape nodes with TLS and credentials, and brokers in a job of their own', async () => {
    const objects = await render({ ...EVERYTHING, ...ADDITIONS })
    const [node, broker] = [objects, objects.mqtt].map(({ PodMonitor, StatefulSet }) => {
      expect(PodMonitor.spec.selector).toEqual(StatefulSet.spec.selector)
      return PodMonitor.spec.podMetricsEndpoints[0]
    })
    expect(node).toMatchObject({
      scheme: 'https',
      tlsConfig: { serverName: 'base-kv-0.base-kv-headless.kv.svc.cluster.local', ca: { secret: { name: 'tls' } } },
      authorization: { credentials: { name: 'prometheus', key: 'token' } },
    })
    expect(Object.keys(broker).sort()).toEqual(['interval', 'path', 'port', 'relabelings'])
    expect([node, broker].map(({ relabelings }) => relabelings[0].replacement)).toEqual([
      'base-kv/kv/base-kv',
      'mqtt/kv/base-kv',
    ])

    const podMonitor = { enabled: true, tlsSecretName: 'client', labels: { release: 'prometheus' } }
    const { metadata, spec } = (await render({ ...EVERYTHING, podMonitor })).PodMonitor
    expect(metadata.labels).toMatchObject(podMonitor.labels)
    expect(spec.podMetricsEndpoints[0].tlsConfig).toMatchObject({
      cert: { secret: { name: 'client', key: 'tls.crt' } },
      keySecret: { name: 'client', key: 'tls.key' },
    })
  })

  test('the NetworkPolicies admit the release and the listed peers, and nobody for an empty list', async () => {
    type Rule = { from: { podSelector: { matchLabels?: object } }[]; ports: { port: number; protocol: string }[] }
    const portsByPod = async (peers: object) => {
      const networkPolicy = { enabled: true, ...peers }
      const { NetworkPolicy, StatefulSet, CronJob, mqtt } = await render({
        ...PLAIN,
        ...BACKUP,
        mqtt: MQTT,
        networkPolicy,
      })
      const rules: Rule[] = [NetworkPolicy, mqtt.NetworkPolicy].flatMap(({ spec }) => spec.ingress ?? [])
      const pods = [StatefulSet, mqtt.StatefulSet, CronJob.spec.jobTemplate].map(
        ({ spec }) => spec.template.metadata.labels,
      )
      return [...pods, { app: 'shop' }, { app: 'prometheus' }].map((labels) => {
        const matches = ({ podSelector: { matchLabels = {} } }: Rule['from'][number]) =>
          Object.entries(matchLabels).every(([key, value]) => labels[key] === value)
        const open = rules.filter(({ from }) => !from?.length || from.some(matches)).flatMap(({ ports }) => ports)
        return open.map(({ port, protocol }) => `${port}/${protocol}`).join(' ')
      })
    }
    const only = (app: string) => [{ podSelector: { matchLabels: { app } } }]
    const own = ['7701/UDP 7701/TCP', '7701/TCP', '7701/TCP']
    expect(await portsByPod({ clients: [], mqttClients: [] })).toEqual([...own, '', ''])
    expect(await portsByPod({ clients: only('shop'), mqttClients: only('shop'), admin: only('prometheus') })).toEqual([
      ...own,
      '7701/TCP 1883/TCP',
      '8091/TCP 2273/TCP',
    ])
  })

  describe('as a subchart', () => {
    const child = { ...PLAIN, ...IMAGE }

    test('follows the condition, takes global pull secrets, and keeps its names under an alias', async () => {
      const global = { imagePullSecrets: ['a', { name: 'b' }], other: 1 }
      const values = { global, orders: child, carts: { enabled: false } }
      const objects = objectsIn(outputOf(await renderParent(['orders', 'carts'], values)))
      expect(objects.filter(({ kind }) => kind === 'StatefulSet')).toMatchObject([
        {
          metadata: { name: 'shop-base-kv' },
          spec: {
            selector: { matchLabels: { 'app.kubernetes.io/name': 'base-kv' } },
            template: { spec: { imagePullSecrets: [{ name: 'a' }, { name: 'b' }] } },
          },
        },
      ])
      expect(objects.find(({ metadata }) => metadata.name === 'parent').data.endpoints).toMatch(/^shop-base-kv-0\./)
    })

    test('two aliases need their own nameOverride, and then share no name or selector', async () => {
      const both = (orders: object, carts: object, ...flags: string[]) =>
        renderParent(['orders', 'carts'], { orders: { ...child, ...orders }, carts: { ...child, ...carts } }, flags)
      const refused = { ok: false, stderr: expect.stringContaining('its own nameOverride') }
      expect(await both({}, {}, '--is-upgrade')).toMatchObject(refused)
      expect(await both({}, { fullnameOverride: 'carts' })).toMatchObject(refused)
      expect(await both({}, { fullnameOverride: 'carts' }, '--is-upgrade')).toMatchObject({ ok: true })

      const objects = objectsIn(outputOf(await both({ mqtt: MQTT }, { mqtt: MQTT, nameOverride: 'carts' })))
      expect(new Set(objects.map(({ kind, metadata }) => `${kind} ${metadata.name}`)).size).toBe(objects.length)
      const sets = objects.filter(({ kind }) => kind === 'StatefulSet')
      expect(new Set(sets.map(({ spec }) => JSON.stringify(spec.selector))).size).toBe(4)
    })
  })
})
