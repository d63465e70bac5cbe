/** Finds and runs the programs that the Kubernetes tests need. */
import { execFile } from 'node:child_process'
import { existsSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { root } from '../cli.ts'

export const chart = join(root, 'deploy/helm/base-kv')

/** Starts with the directory into which `.ci/run` installs the tools. */
const toolPath = [join(root, '.cache/kubernetes/bin'), process.env.PATH].join(delimiter)

export interface ToolResult {
  readonly ok: boolean
  readonly stdout: string
  readonly stderr: string
}

/** Prints why `subject` is skipped if a tool is missing. */
export function hasTools(subject: string, tools: readonly string[]): boolean {
  const missing = tools.filter((tool) => !toolPath.split(delimiter).some((folder) => existsSync(join(folder, tool))))
  if (missing.length > 0) process.stderr.write(`skipped, ${subject}: no ${missing.join(', ')}; .ci/run installs them\n`)
  return missing.length === 0
}

/** Inherits nothing, so that helm and kubectl see no cluster but the one in `home`/kubeconfig. */
export const toolEnvironment = (home: string): Record<string, string> => ({
  PATH: toolPath,
  HOME: home,
  KUBECONFIG: join(home, 'kubeconfig'),
})

export function runTool(
  [command, ...args]: readonly string[],
  options: { readonly env: Record<string, string>; readonly cwd?: string; readonly timeout?: number },
): Promise<ToolResult> {
  return new Promise((resolve) => {
    execFile(command!, args, { timeout: 300_000, killSignal: 'SIGKILL', ...options }, (error, stdout, stderr) =>
      resolve({ ok: error === null, stdout, stderr: stderr || (error?.message ?? '') }),
    ).stdin!.end()
  })
}

/** @returns standard output @throws if the tool failed */
export function outputOf({ ok, stdout, stderr }: ToolResult): string {
  if (!ok) throw new Error(`${stderr}\n${stdout}`)
  return stdout
}
