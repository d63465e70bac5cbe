/** Reads the access file, and checks the key files that it names. */
import { readFile } from 'node:fs/promises'
import { dirname } from 'node:path'
import { checkKeyFiles, parsePolicy, type Policy, policyDigest, yamlWarnings } from '@base-kv/access'
import { KvError } from '@base-kv/base'
import { parseOnChange } from '@base-kv/process'

export interface AccessFile {
  readonly policy: Policy
  readonly digest: string
  readonly warnings: readonly string[]
}

/** @returns reads the file's current version, or throws KvError BadConfig */
export function accessFileReader(file: string): (inUse?: Policy) => Promise<AccessFile> {
  const parse = parseOnChange((yaml): AccessFile => ({
    policy: parsePolicy(yaml, file),
    digest: policyDigest(yaml, file),
    warnings: yamlWarnings(yaml, file),
  }))
  return async (inUse) => {
    const yaml = await readFile(file, 'utf8').catch((cause: unknown) => {
      throw new KvError('BadConfig', `cannot read auth.file "${file}"`, { hint: 'name a readable YAML file', cause })
    })
    const { policy, digest, warnings } = await parse(yaml)
    const ofKeys = await checkKeyFiles(policy.identities?.issuers ?? [], dirname(file), inUse?.identities?.issuers)
    return { policy, digest, warnings: [...warnings, ...(policy.identities?.warnings ?? []), ...ofKeys] }
  }
}
