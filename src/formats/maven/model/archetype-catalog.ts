/** From this file, `mvn archetype:generate` offers the templates for new projects. */
export const CATALOG_FILE = 'archetype-catalog.xml'

/** The cache holds the catalog of an upstream as the list of an artifact with this name. */
export const CATALOG_NAME = `${CATALOG_FILE}:catalog`

/** One entry of a catalog. */
export interface Archetype {
  readonly groupId: string
  readonly artifactId: string
  readonly version: string
  readonly description?: string | undefined
}
