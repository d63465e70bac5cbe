const bin = (path) => `node_modules/${path}`

/** The steps of `npm run lint`; `paths` narrows the first two. */
export function lintSteps(paths = []) {
  const where = paths.length > 0 ? paths : ['.']
  return [
    {
      name: 'oxlint (rules, with types)',
      args: [bin('oxlint/bin/oxlint'), '--type-aware', '--deny-warnings', '--quiet', ...where],
    },
    { name: 'scripts/ (types)', args: [bin('typescript/bin/tsc'), '-p', 'scripts'] },
    { name: 'prettier (format)', args: [bin('prettier/bin/prettier.cjs'), '--check', '--log-level=warn', ...where] },
    { name: 'knip (no dead files, exports or dependencies)', args: [bin('knip/bin/knip.js'), '--no-config-hints'] },
    { name: 'architecture.json (who imports whom)', args: ['scripts/arch.mjs'] },
    { name: 'proto/ (generated code)', args: ['scripts/proto.mjs', '--check'] },
    {
      name: 'docs/ (generated pages)',
      args: ['--no-warnings', '--conditions=source', 'scripts/tasks/docs.ts', '--check'],
    },
  ]
}
