import type { VNode } from 'preact'
import type { GatewayCaller } from '../../src/gateway/callers.js'
import { ifThere, type PackageData } from '../pages/package-data.js'
import { PackageFrame } from '../pages/package-frame.js'
import { Prose } from '../parts.js'
import { mayAskUpstream } from './dependency-sources.js'
import { nativeNameIn } from './upstream-formats.js'
import { VersionList } from './upstream-pages.js'

/** Returns the page with the versions of both sides of a name; undefined if it has only one side. */
export async function mergedVersionsPage(
  caller: GatewayCaller,
  data: PackageData,
  cursor: string | undefined,
): Promise<VNode | undefined> {
  if (!data.isMerged) return undefined
  const { upstreams } = caller.client
  const of = nativeNameIn(data.ref.namespace ?? '_', data.ref.name)
  const mayAsk = mayAskUpstream(caller)
  const [found, settings] = await Promise.all([
    ifThere(upstreams.describe(of.protocol, of.name, { mayAsk, minIndex: data.demand.minIndex })),
    ifThere(upstreams.list(data.demand)),
  ])
  if (found === undefined) return undefined
  const { versions, failure, isComplete } = found
  return (
    <PackageFrame data={data} part="versions">
      {failure !== undefined && (
        <p class="notice">
          <Prose>{failure}</Prose>
        </p>
      )}
      {!isComplete && (
        <p class="soft">
          Of the upstream's versions, only cached ones are listed. {!mayAsk && 'Sign in to see all.'}
        </p>
      )}
      <VersionList data={{ of, versions, rules: settings?.rules ?? [] }} cursor={cursor} />
    </PackageFrame>
  )
}
