export const MIT = '<licenses><license><name>The MIT License</name></license></licenses>'

/** @param coordinates `GROUP:ARTIFACT:VERSION` */
export function elementsOf(coordinates: string): string {
  const [groupId, artifactId, version] = coordinates.split(':')
  return `<groupId>${groupId}</groupId><artifactId>${artifactId}</artifactId><version>${version}</version>`
}

/** @param more elements of the project */
export function pomOf(coordinates: string, ...more: string[]): string {
  return `<project><modelVersion>4.0.0</modelVersion>${elementsOf(coordinates)}${more.join('')}</project>`
}

export const parentOf = (coordinates: string) => `<parent>${elementsOf(coordinates)}</parent>`

export const dependingOn = (...all: string[]) =>
  `<dependencies>${all.map((each) => `<dependency>${elementsOf(each)}</dependency>`).join('')}</dependencies>`

/** Returns the path of a file in a repository. @param ending such as `.jar` */
export function pathOf(coordinates: string, ending: string): string {
  const [groupId = '', artifactId, version = ''] = coordinates.split(':')
  const folder = version.replace(/-\d{8}\.\d{6}-\d+$/, '-SNAPSHOT')
  return `${groupId.replaceAll('.', '/')}/${artifactId}/${folder}/${artifactId}-${version}${ending}`
}
