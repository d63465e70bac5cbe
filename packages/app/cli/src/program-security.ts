import type { Command } from 'commander'
import { addOutputOption } from './client-options.ts'
import { command, withExamples } from './command.ts'

export function addSecurityCommands(root: Command): void {
  const load = () => import('./commands/credentials.ts')
  const certificate = (name: string, about: string, days: string) =>
    addOutputOption(command(name, about))
      .option('--dir <directory>', 'directory of the CA and of the new files', 'certs')
      .option('--days <n>', 'validity in days', days)
  const leaf = (name: string, about: string) =>
    certificate(name, about, '365')
      .argument('<name>', 'common name, which the access file refers to')
      .option('--force', 'replace an existing certificate and key')
      .action(async (commonName, flags) => (await load()).createLeaf(commonName, flags))

  const ca = certificate('ca', 'Create a certificate authority (ca.crt and ca.key)', '3650').action(async (flags) =>
    (await load()).createCa(flags),
  )
  const node = leaf('node', 'Create a node certificate (NAME.crt and NAME.key)').requiredOption(
    '--host <list>',
    'comma-separated host names and IP addresses of the node; loopback is always added',
    (list, earlier?: string[]) => [...(earlier ?? []), list],
  )
  const client = leaf('client', 'Create a client certificate (NAME.crt and NAME.key)')
  const examples = ['cert ca', 'cert node n1 --host n1.example.com,10.0.0.1', 'cert client alice'] as const
  root.addCommand(
    withExamples(command('cert', 'Create TLS certificates'), ...examples)
      .addCommand(withExamples(ca, examples[0]))
      .addCommand(withExamples(node, examples[1]))
      .addCommand(withExamples(client, examples[2])),
  )

  const create = command('create', 'Write a new token to a file, and print its hash for the access file')
    .argument('<file>', 'file to create, readable only by its owner')
    .action(async (file) => (await load()).createToken(file))
  const example = 'token create app.token'
  root.addCommand(
    withExamples(command('token', 'Create bearer tokens'), example).addCommand(withExamples(create, example)),
  )
}
