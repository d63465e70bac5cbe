/**
 * What a container would see, without a container. Volumes are directories, and arguments and variables that name a mount
 * path are redirected to them. The wildcard listen address becomes the pod's own loopback address.
 */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { ControlPlane } from './control-plane.ts'
import type { Claim, Container, Pod, Volume, VolumeSource } from './objects.ts'

export interface Sandbox {
  readonly env: Record<string, string>
  /** Expands `$(NAME)` and redirects paths. */
  command(words: readonly string[]): string[]
}

export interface SandboxOptions {
  readonly pod: Pod
  readonly ip: string
  readonly folder: string
  /** What the image and the kubelet set. */
  readonly env: Readonly<Record<string, string>>
}

export const volumeFolder = (plane: ControlPlane, { metadata }: Claim): string =>
  join(plane.folder, 'volumes', metadata.uid)

export async function createSandbox(
  plane: ControlPlane,
  options: SandboxOptions,
  container: Container,
): Promise<Sandbox> {
  const { pod, ip } = options
  const mounts = new Map<string, string>()
  for (const { name, mountPath } of container.volumeMounts) {
    const volume = pod.spec.volumes.find((one) => one.name === name)!
    mounts.set(mountPath, await mount(plane, options, volume))
  }
  const localize = (text: string): string => {
    const [path, folder] = [...mounts].find(([mountPath]) => `${text}/`.startsWith(`${mountPath}/`)) ?? []
    return path ? folder + text.slice(path.length) : text.replace(/^0\.0\.0\.0:/, `${ip}:`)
  }
  const env = { ...options.env }
  const expand = (text: string): string =>
    text.replaceAll(/\$\$|\$\((\w+)\)/g, (match, name?: string) => (name ? (env[name] ?? match) : '$'))
  for (const { name, value = '', valueFrom: { fieldRef, secretKeyRef } = {} } of container.env ?? []) {
    if (fieldRef) env[name] = fieldOf(pod, fieldRef.fieldPath)
    else if (secretKeyRef) env[name] = (await readKeys(plane, pod, 'secrets', secretKeyRef.name))[secretKeyRef.key]!
    else env[name] = localize(expand(value))
  }
  return { env, command: (words) => words.map((word) => localize(expand(word))) }
}

function fieldOf({ metadata, spec }: Pod, path: string): string {
  const label = /^metadata\.labels\['(.+)'\]$/.exec(path)?.[1]
  const value = label
    ? (metadata.labels?.[label] ?? '')
    : { 'metadata.name': metadata.name, 'spec.nodeName': spec.nodeName }[path]
  if (value === undefined) throw new Error(`unsupported field ${path}`)
  return value
}

const pathOf = (pod: Pod, kind: string, name: string): string =>
  `/api/v1/namespaces/${pod.metadata.namespace}/${kind}/${name}`

async function mount(plane: ControlPlane, { pod, folder }: SandboxOptions, volume: Volume): Promise<string> {
  const claimName = volume.persistentVolumeClaim?.claimName
  const target = claimName
    ? volumeFolder(plane, await plane.call<Claim>('GET', pathOf(pod, 'persistentvolumeclaims', claimName)))
    : join(folder, volume.name)
  mkdirSync(target, { recursive: true })
  const mode = (volume.projected ?? volume.secret)?.defaultMode
  for (const source of volume.projected?.sources ?? [volume]) {
    for (const [name, text] of Object.entries(await filesOf(plane, pod, source)))
      writeFileSync(join(target, name), text, { mode })
  }
  return target
}

async function filesOf(plane: ControlPlane, pod: Pod, source: VolumeSource): Promise<Record<string, string>> {
  if (source.serviceAccountToken) {
    const path = `${pathOf(pod, 'serviceaccounts', pod.spec.serviceAccountName)}/token`
    const { status } = await plane.call<{ status: { token: string } }>('POST', path, { spec: {} })
    return { [source.serviceAccountToken.path]: status.token }
  }
  const projection = source.secret ?? source.configMap
  if (!projection) return {}
  const name = source.secret?.secretName ?? projection.name
  const keys = await readKeys(plane, pod, source.secret ? 'secrets' : 'configmaps', name)
  return projection.items ? Object.fromEntries(projection.items.map(({ key, path }) => [path, keys[key]!])) : keys
}

async function readKeys(plane: ControlPlane, pod: Pod, kind: string, name: string): Promise<Record<string, string>> {
  const { data } = await plane.call<{ data: Record<string, string> }>('GET', pathOf(pod, kind, name))
  if (kind !== 'secrets') return data
  return Object.fromEntries(Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]))
}
