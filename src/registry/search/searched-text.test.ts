import { expect, test } from 'vitest'
import { searchedText } from './searched-text.js'

test.each([
  ['is-leap-year@1.0.0', 'is-leap-year'],
  ['@acme/web-kit@^1.2.0-beta.1', '@acme/web-kit'],
  ['web-kit@npm:1.x', 'web-kit'],
  ['web-kit@latest', 'web-kit'],
  ['requests==2.31.0', 'requests'],
  ['requests>=2', 'requests'],
  ['"web-kit@1.0.0"', '"web-kit"'],
  ['web-kit@^1.0.0, web-kit@^1.2.0:', 'web-kit web-kit'],
  ['(web-kit@1.0.0).', 'web-kit'],
  ["'web-kit@1.0.0'", 'web-kit'],
  ['node_modules/@acme/web-kit', '@acme/web-kit'],
  ['pkg:npm/%40acme/web-kit@1.2.0', '@acme/web-kit'],
  ['npm install web-kit', 'web-kit'],
  ['$ npm i -D web-kit@1 react --save', ' web-kit react '],
  ['https://www.npmjs.com/package/web-kit', 'web-kit'],
  ['https://www.npmjs.com/package/@acme/web-kit/v/1.2.0', '@acme/web-kit'],
  ['https://registry.npmjs.org/web-kit/-/web-kit-1.0.0.tgz', 'web-kit'],
  ['https://registry.npmjs.org/%40acme%2fweb-kit', '@acme/web-kit'],
  ['https://crates.io/crates/serde/1.0.0', 'serde'],
  ['git+https://github.com/expressjs/express.git#readme', 'express'],
])('%s is reduced to the package name: %s', (typed, text) => {
  expect(searchedText(typed)).toBe(text)
})

test.each([
  '',
  ' web  kit ',
  '@acme/web-kit',
  '"fast web"',
  'npm install',
  'npm',
  'web2',
  'c++',
  'me@163.com',
  'node_modules',
  'me@example.com',
  '@1.0.0',
  'https://',
  'https://example.com/',
  'http',
])('%j stays unchanged', (typed) => {
  expect(searchedText(typed)).toBe(typed)
})
