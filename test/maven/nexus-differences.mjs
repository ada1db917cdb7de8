// Where this registry means to offer something else than a group of Nexus.

const NOT_FOUND = 'status 404'

/**
 * The first that applies to a question counts. `offer` returns what this registry must offer, or undefined if the difference does not apply.
 * It gets a question and its set, as `randomUpstreams` makes them.
 */
export const INTENDED_DIFFERENCES = [
  {
    title: 'an own version gets no files from upstreams',
    offer: ({ path, pom }, { hosted }) => (hosted.has(pom) ? (hosted.get(path) ?? NOT_FOUND) : undefined),
  },
  {
    title: 'a snapshot has the builds of the first upstream, and not the newest of all',
    offer({ kind, path }, { upstreams }) {
      const holders = upstreams.filter(({ files }) => files.has(path))
      return kind === 'builds' && holders.length > 1 ? offerIn(kind, holders[0].files.get(path)) : undefined
    },
  },
  {
    title: 'a file with a wrong checksum is refused',
    offer: (question, { upstreams }) =>
      supplierOf(question, upstreams)?.files.has(`${question.path}.sha1`) ? 'status 502' : undefined,
  },
  {
    title: 'the upstream that gave the POM is asked first, and a later one needs the same POM',
    offer(question, { upstreams }) {
      const supplier = supplierOf(question, upstreams)
      if (supplier === upstreams.find(({ files }) => files.has(question.path))) return undefined
      return supplier?.files.get(question.path) ?? NOT_FOUND
    },
  },
]

/** Returns the upstream from which a file comes, once a build has fetched its POM. */
function supplierOf({ path, pom }, upstreams) {
  const first = upstreams.find(({ files }) => files.has(pom))
  if (first === undefined) return upstreams.find(({ files }) => files.has(path))
  const earlier = upstreams.slice(0, upstreams.indexOf(first))
  const withSamePom = upstreams.filter(({ files }) => files.get(pom) === first.files.get(pom))
  return [first, ...earlier, ...withSamePom].find(({ files }) => files.has(path))
}

/** Returns what a build reads in an answer: the whole of a file, and of metadata the elements that choose a version. */
export function offerIn(kind, text) {
  if (kind === 'file') return text
  const elements = kind === 'versions' ? /<(version|release)>[^<]+/g : /<(timestamp|buildNumber|value)>[^<]+/g
  return (text.match(elements) ?? []).sort().join(' ')
}
