import { expect, test } from 'vitest'
import { textAt, xmlRoot, xmlText } from './xml-tree.js'

test('the parser gets no CR, and finds the same text as with them', () => {
  const written = '<a>1\r\n2\r3&#13;4<![CDATA[\r\n5]]></a>'
  const decoded = xmlText(Buffer.from(written))
  expect(decoded).not.toContain('\r')
  expect(textAt(xmlRoot(decoded))).toBe(textAt(xmlRoot(written)))
})
