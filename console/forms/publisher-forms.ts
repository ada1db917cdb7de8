import type { Claims } from '../../src/access/trusted-identity.js'
import type { CiService } from '../../src/client/format-tools.js'
import { MarketplaceError } from '../../src/model/error.js'
import { type Form, option, scopeOf, sign, type Typed } from './form.js'

/** What the ID tokens of a CI service say about a job. Claims without a value are left out. */
const CLAIMS = {
  github: ({ repository, id, workflow, branch, environment }: Typed) => ({
    repository: repository || 'OWNER/REPOSITORY',
    repository_id: id || 'NUMBER',
    environment,
    ref: branch && `refs/heads/${branch}`,
    workflow_ref: workflow && `${repository}/.github/workflows/${workflow}@refs/heads/${branch || 'BRANCH'}`,
  }),
  gitlab: ({ issuer = '', repository, id, workflow, branch, environment }: Typed) => ({
    project_path: repository || 'GROUP/PROJECT',
    project_id: id || 'NUMBER',
    environment,
    ref: branch,
    ref_type: branch && 'branch',
    ci_config_ref_uri:
      workflow &&
      `${issuer.replace(/^https?:\/\/|\/$/g, '')}/${repository}//${workflow}@refs/heads/${branch || 'BRANCH'}`,
  }),
}

function claimsIn(typed: Typed): Claims {
  const claims = Object.entries({
    ...CLAIMS[(typed.service ?? 'github') as CiService](typed),
    ref_protected: typed.onlyProtected && 'true',
  })
  return Object.fromEntries(claims.flatMap(([name, value]) => (value ? [[name, value]] : [])))
}

/** Trusted publishers. `name` is the account for which the job publishes. */
export const PUBLISHER_FORMS = {
  trustPublisher: {
    commands: (typed) => [
      [
        'access',
        'trust',
        typed.name || 'NAME',
        typed.scope ?? '',
        ...option('issuer', typed.issuer),
        '--claim',
        ...Object.entries(claimsIn(typed)).map((claim) => claim.join('=')),
      ],
    ],
    async send(typed, signing) {
      const { name, issuer, workflow, branch } = typed
      if (workflow && !branch)
        throw new MarketplaceError({
          reason: 'INVALID_ARGUMENT',
          field: 'branch',
          message: `the workflow ${workflow} needs a branch, because ID tokens name both together`,
          help: 'name the branch. For a job that a tag starts, name an environment instead of the workflow',
        })
      await sign(signing, 'trustIdentity', {
        name,
        use: 'build',
        issuer,
        claims: claimsIn(typed),
        scope: scopeOf(typed),
      })
    },
  },
  distrustPublisher: {
    commands: ({ name = '', index = '' }) => [['access', 'distrust', name, index]],
    send: ({ name, issuer, claims = '', scope }, signing) =>
      sign(signing, 'distrustIdentity', { name, use: 'build', issuer, claims: JSON.parse(claims), scope }),
  },
} satisfies Record<string, Form>
