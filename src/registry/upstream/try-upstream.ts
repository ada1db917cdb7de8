import { MarketplaceError } from '../../model/error.js'
import { quoted } from '../../model/quoted.js'
import type { StoredUpstream } from '../../state/upstream/upstream-settings.js'
import { type ProbeResult, probeUpstream } from '../../upstream/upstream-probe.js'
import type { RegistryContext } from '../context.js'

type Context = Pick<RegistryContext, 'state' | 'upstreamClient' | 'clock' | 'content'>

/** Tries an upstream that an admin has set, so no caller can choose the address. @throws INVALID_ARGUMENT, NO_QUORUM */
export async function tryUpstream(context: Context, name: string): Promise<ProbeResult> {
  const { upstreamClient: client, clock, content } = context
  return probeUpstream({ client, clock, content }, await upstreamNamed(context, name))
}

async function upstreamNamed({ state }: Context, name: string): Promise<StoredUpstream> {
  await using view = await state.view()
  const found = view.upstreams.settings.upstreams.find(({ upstream }) => upstream === name)
  if (found !== undefined) return found
  throw new MarketplaceError({
    reason: 'INVALID_ARGUMENT',
    field: 'name',
    message: `there is no upstream registry ${quoted(name)}`,
    help: '`ggen-market upstream list` shows their names',
  })
}
