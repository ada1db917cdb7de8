import type { FastifyInstance } from 'fastify'
import { LATEST, versionIn } from '../../src/gateway/rest/package-path.js'
import type { Typed } from '../forms/form.js'
import { readPackage } from '../pages/package-data.js'
import { NamespaceSettingsPage, readNamespaceSettings } from '../settings/namespace-settings.js'
import { PackageSettingsPage } from '../settings/package-settings.js'
import { readSettings } from '../settings/settings-data.js'
import type { PageParts } from './page-parts.js'

interface Asked {
  readonly Params: { readonly namespace: string; readonly name: string }
  readonly Querystring: Readonly<Record<string, string | string[]>>
}

/** A name that is repeated in a query counts as a list. */
function typedIn(query: Asked['Querystring']): Typed {
  return Object.fromEntries(Object.entries(query).map(([name, value]) => [name, String(value).trim()]))
}

/** The pages on which owners change their packages and namespaces. */
export function settingsRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  const { clock } = gateway
  app.get<Asked>('/packages/:namespace/:name/settings', (request, reply) =>
    show(request, reply, async (caller) => {
      const data = await readPackage(gateway, caller, versionIn({ ...request.params, version: LATEST }))
      const settings = await readSettings(caller, data.ref, clock.wallMs())
      return <PackageSettingsPage data={data} settings={settings} query={typedIn(request.query)} />
    }),
  )
  app.get<Asked>('/namespaces/:namespace/settings', (request, reply) =>
    show(request, reply, async (caller) => (
      <NamespaceSettingsPage
        {...(await readNamespaceSettings(
          caller,
          request.params.namespace,
          typedIn(request.query),
          clock.wallMs(),
        ))}
      />
    )),
  )
}
