import { counted } from '../../model/count.js'
import {
  type AffectedPage,
  type AffectedVersion,
  affectedName,
  describeAcceptance,
  describeDays,
  describeDownloader,
  type Vulnerability,
} from '../../model/inventory.js'
import { type AddCommand, example } from '../add-command.js'
import type { CommandContext } from '../command-context.js'
import { EXIT, ToldInResult } from '../exit-code.js'

/** A node that has just started reads all SBOMs first. */
const SECONDS_DEFAULT = 60

/** `ggen-market affected ID|PACKAGE` */
export const affectedCommand: AddCommand = (parent, context) => {
  parent
    .command('affected')
    .description(
      'List the packages, cached versions and images that are or contain what an advisory is about. The exit code is 6 if there are some.',
    )
    .argument('<what>', 'The id of an advisory, a CVE, [FORMAT:]NAME[@VERSION], or oci:REPOSITORY[:TAG]')
    .option('--who', 'Also list who downloaded each in the last 90 days. For admins')
    .addHelpText(
      'after',
      example('affected CVE-2021-44228 --who', 'affected npm:lodash@4.17.20', 'affected deb:openssl'),
    )
    .action((query, options, command) => affected(context(command), query, options.who === true))
}

async function affected(context: CommandContext, query: string, withDownloaders: boolean): Promise<void> {
  const page = await context.withCluster(
    ({ inventory }) => inventory.affected(query, { withDownloaders }),
    SECONDS_DEFAULT,
  )
  const { affected: all, unscannedImages, historySince, index } = page
  const showsHistory = withDownloaders && historySince !== ''
  context.output.result({ affected: all, unscannedImages, historySince: historySince || undefined, index }, [
    ...all.flatMap((each) => versionLines(each, showsHistory)),
    ...summaryLines(page, withDownloaders),
  ])
  if (all.length > 0) throw new ToldInResult(EXIT.verification)
}

function versionLines(found: AffectedVersion, showsHistory: boolean): string[] {
  const { version, tags, source, matches, downloaders, moreDownloaders } = found
  const facts = [
    tags.length > 0 && version.slice(0, 19),
    tags.length > 1 && `also ${tags.slice(1).join(', ')}`,
    source !== 'hosted' && source,
  ]
  const who = downloaders.map((each) => `downloaded by ${describeDownloader(each)} on ${describeDays(each)}`)
  const details = [
    ...matches.map((match) => matchLine(match, version.startsWith('sha256:'))),
    ...(showsHistory && who.length === 0 ? ['no download is recorded'] : who),
    moreDownloaders > 0 && `and by ${moreDownloaders} more`,
  ]
  return [
    [affectedName(found), ...facts].filter(Boolean).join('  '),
    ...details.filter(Boolean).map((line) => `  ${line}`),
  ]
}

export function matchLine(match: Vulnerability, namesComponent: boolean): string {
  const { id, severity, component, version, fixedVersion } = match
  const fix = fixedVersion === '' ? 'no fix is known' : `fixed in ${fixedVersion}`
  const parts = [
    namesComponent && `${component}@${version}`,
    id && `${id} (${severity}), ${fix}`,
    describeAcceptance(match),
  ]
  return parts.filter(Boolean).join('  ')
}

function summaryLines(
  { total, unscannedImages, historySince }: AffectedPage,
  withDownloaders: boolean,
): string[] {
  const history =
    historySince === '' ? 'the download history is switched off' : `downloads are known since ${historySince}`
  return [
    total === 0 ? 'no known version or image is affected' : `${total} affected`,
    ...(unscannedImages === 0
      ? []
      : [
          `not scanned, and perhaps affected too: ${counted(unscannedImages, 'image')}. Run \`ggen-market scan\``,
        ]),
    ...(withDownloaders ? [history] : []),
  ]
}
