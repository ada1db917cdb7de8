import type { FastifyInstance } from 'fastify'
import { LATEST, versionIn } from '../../src/gateway/rest/package-path.js'
import { readPackage } from '../pages/package-data.js'
import { NamespaceSettingsPage, readNamespaceSettings } from '../settings/namespace-settings.js'
import { PackageSettingsPage } from '../settings/package-settings.js'
import { readSettings } from '../settings/settings-data.js'
import { type Asked, filledIn, type PageParts } from './page-parts.js'

type AskedScope = Asked & { readonly Params: { readonly namespace: string; readonly name: string } }

/** The pages on which owners change their packages and namespaces. */
export function settingsRoutes(app: FastifyInstance, { gateway, show }: PageParts): void {
  const { clock } = gateway
  app.get<AskedScope>('/packages/:namespace/:name/settings', (request, reply) =>
    show(request, reply, async (caller) => {
      const data = await readPackage(gateway, caller, versionIn({ ...request.params, version: LATEST }))
      const settings = await readSettings(caller, data.ref, clock.wallMs())
      return <PackageSettingsPage data={data} settings={settings} query={filledIn(request.query)} />
    }),
  )
  app.get<AskedScope>('/namespaces/:namespace/settings', (request, reply) =>
    show(request, reply, async (caller) => (
      <NamespaceSettingsPage
        {...(await readNamespaceSettings(
          caller,
          request.params.namespace,
          filledIn(request.query),
          clock.wallMs(),
        ))}
      />
    )),
  )
}
