/** The parts of Kubernetes objects that the tests read. */
export interface Metadata {
  readonly name: string
  readonly namespace: string
  readonly uid: string
  readonly labels?: Readonly<Record<string, string>>
  readonly deletionTimestamp?: string
  readonly deletionGracePeriodSeconds?: number
}

export interface Probe {
  readonly httpGet: { readonly path: string; readonly port: string; readonly scheme: string }
  readonly periodSeconds: number
  readonly timeoutSeconds: number
  readonly failureThreshold: number
}

export interface Container {
  readonly name: string
  readonly image: string
  readonly command: readonly string[]
  readonly args?: readonly string[]
  readonly env?: readonly {
    readonly name: string
    readonly value?: string
    readonly valueFrom?: {
      readonly fieldRef?: { readonly fieldPath: string }
      readonly secretKeyRef?: { readonly name: string; readonly key: string }
    }
  }[]
  readonly ports?: readonly { readonly name: string; readonly containerPort: number }[]
  readonly volumeMounts: readonly { readonly name: string; readonly mountPath: string }[]
  readonly startupProbe?: Probe
  readonly readinessProbe?: Probe
  readonly livenessProbe?: Probe
  readonly lifecycle?: { readonly preStop: { readonly exec: { readonly command: readonly string[] } } }
}

interface Projection {
  readonly name: string
  readonly items?: readonly { readonly key: string; readonly path: string }[]
}

export interface VolumeSource {
  readonly configMap?: Projection
  readonly secret?: Projection & { readonly secretName?: string; readonly defaultMode?: number }
  readonly serviceAccountToken?: { readonly path: string }
}

export interface Volume extends VolumeSource {
  readonly name: string
  readonly projected?: { readonly sources: readonly VolumeSource[]; readonly defaultMode: number }
  readonly persistentVolumeClaim?: { readonly claimName: string }
}

export interface Pod {
  readonly metadata: Metadata
  readonly spec: {
    readonly nodeName?: string
    readonly hostname?: string
    readonly subdomain?: string
    readonly serviceAccountName: string
    readonly restartPolicy: string
    readonly initContainers?: readonly Container[]
    readonly containers: readonly Container[]
    readonly volumes: readonly Volume[]
  }
  readonly status: { readonly phase: string }
}

export interface Service {
  readonly metadata: Metadata
  readonly spec: {
    readonly clusterIP: string
    readonly selector?: Readonly<Record<string, string>>
    readonly publishNotReadyAddresses?: boolean
  }
}

export interface Claim {
  readonly metadata: Metadata
  readonly spec: {
    readonly volumeName?: string
    readonly accessModes: readonly string[]
    readonly resources: { readonly requests: object }
  }
}
