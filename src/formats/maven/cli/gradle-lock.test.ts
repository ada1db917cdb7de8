import { expect, test } from 'vitest'
import { readGradleLock } from './gradle-lock.js'

const LINES = ['# This is a Gradle generated file', 'com.acme:web:1.0=a,b', 'com.acme:old:2', 'empty=c']

test.each(['\n', '\r\n', '\r'])('reads lines that end with %j', (end) => {
  expect(readGradleLock(LINES.join(end))).toEqual([
    { ecosystem: 'Maven', name: 'com.acme:web', version: '1.0' },
    { ecosystem: 'Maven', name: 'com.acme:old', version: '2' },
  ])
})

test('a line of another form is not passed over', () => {
  expect(readGradleLock([...LINES, '<<<<<<< HEAD'].join('\n'))).toBeUndefined()
})
