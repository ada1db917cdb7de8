import { describe, expect, it } from 'vitest'
import { Replica } from '../../../test/state/replica.js'
import { parsePackageRef } from '../../model/package-id.js'
import { keys } from '../key-layout.js'
import { WorkingSet } from '../working-set.js'
import { AUTHORS_REMEMBERED_MAX, indexAuthors } from './authors.js'

describe('index of authors', () => {
  it('finds each author by whole text, name and mail address, also beyond the number that is remembered', async () => {
    const { store } = await Replica.open()
    const writer = new WorkingSet(store)
    const ref = parsePackageRef('acme/web')
    const numbers = Array.from({ length: AUTHORS_REMEMBERED_MAX + 2 }, (_, n) => n)
    const authors = numbers.map((n) => `Anna  ${n} <Anna-${n}@example.org>`)
    for (const author of [...authors, ...authors]) indexAuthors(writer, ref, [author], false)
    expect(writer.endGroup().operations).toHaveLength(authors.length * 3)
    const forms = numbers.flatMap((n) => [
      `anna ${n} <anna-${n}@example.org>`,
      `anna ${n}`,
      `anna-${n}@example.org`,
    ])
    expect(forms.filter((form) => writer.get(keys.author(form, ref)) === undefined)).toEqual([])
  })
})
