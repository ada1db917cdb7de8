import { CARGO_INDEX_READERS } from '../formats/cargo/gateway/cargo-index.js'
import { GO_INDEX_READERS } from '../formats/go/gateway/go-index.js'
import { MAVEN_INDEX_READERS } from '../formats/maven/gateway/metadata-document.js'
import { NPM_INDEX_READERS } from '../formats/npm/gateway/npm-index.js'
import { NUGET_INDEX_READERS } from '../formats/nuget/gateway/nuget-index.js'
import { PYPI_INDEX_READERS } from '../formats/pypi/gateway/pypi-index.js'

/** The readers that render indexes from many versions, or take a part out of one. */
export const INDEX_READERS = {
  ...NPM_INDEX_READERS,
  ...CARGO_INDEX_READERS,
  ...PYPI_INDEX_READERS,
  ...MAVEN_INDEX_READERS,
  ...GO_INDEX_READERS,
  ...NUGET_INDEX_READERS,
}
