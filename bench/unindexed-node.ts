// Loaded into each node before its own program (`node --import`). Its search index never hears of a package.
import { SearchFeed } from '../src/registry/search/search-feed.js'

SearchFeed.prototype.start = () => {}
