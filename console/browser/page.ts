import { copyOnClick, rememberTool } from './install-lines.js'
import { refreshLive } from './live-part.js'
import { searchWhileTyping } from './search-field.js'

searchWhileTyping()
refreshLive()
rememberTool()
copyOnClick()
// Links from elsewhere name a heading of a readme without the prefix of its id.
if (location.hash !== '' && document.querySelector(':target') === null)
  document
    .getElementById(`readme-${new URLSearchParams(`a=${location.hash.slice(1)}`).get('a')?.toLowerCase()}`)
    ?.scrollIntoView()
