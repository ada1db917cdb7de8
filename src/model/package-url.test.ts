import { expect, test } from 'vitest'
import { compareApkVersions, isApkVersion } from './apk-version.js'
import { releaseOfEcosystem } from './distribution.js'
import { compareDpkgVersions } from './dpkg-version.js'
import { readPackageUrl } from './package-url.js'

test.each([
  ['pkg:npm/%40acme/web@1.0.0', 'npm @acme/web 1.0.0'],
  ['pkg:npm/@acme/web@1.0.0', 'npm @acme/web 1.0.0'],
  ['pkg:pypi/Jinja2@2.10', 'PyPI jinja2 2.10'],
  ['pkg:maven/org.acme/web@1.0?type=jar', 'Maven org.acme:web 1.0'],
  ['pkg:golang/stdlib@1.22.1', 'Go stdlib 1.22.1'],
  [
    'pkg:deb/debian/libblkid1@2.38.1-5%2Bb1?upstream=util-linux%402.38.1-5&distro=debian-12',
    'Debian 12/util-linux 2.38.1-5',
  ],
  ['pkg:deb/debian/zlib1g@1.2.13?epoch=1&distro=debian-12.4', 'Debian 12/zlib1g 1:1.2.13'],
  ['pkg:deb/ubuntu/bash@5.1-6ubuntu1?distro=ubuntu-22.04', 'Ubuntu 22.04/bash 5.1-6ubuntu1'],
  ['pkg:apk/alpine/libssl3@3.1.4-r5?upstream=openssl&distro=3.19.1', 'Alpine 3.19/openssl 3.1.4-r5'],
  ['pkg:deb/debian/bash@5.2?distro=bookworm', 'Debian 12/bash 5.2'],
  [
    'pkg:deb/ubuntu/libc6@2.35-1%2Bb1?distro=jammy&source=glibc&sourceversion=2.35-1',
    'Ubuntu 22.04/glibc 2.35-1',
  ],
  ['pkg:apk/alpine/libssl3@3.1.4-r5?origin=openssl&distro=3.19.1', 'Alpine 3.19/openssl 3.1.4-r5'],
  ['pkg:golang/stdlib@1.20', 'Go stdlib 1.20.0'],
  ['pkg:golang/stdlib@1.22rc1', 'Go stdlib 1.22.0-rc.1'],
  ['pkg:golang/std@go1.21.6', 'Go stdlib 1.21.6'],
  ['pkg:golang/stdlib@1.21.8%20X:boringcrypto', 'Go stdlib 1.21.8'],
  ['pkg:golang/stdlib@go1.25.1-X:nodwarf5', 'Go stdlib 1.25.1'],
  ['pkg:golang/example.com/web@v1.2.0%2Bdirty', 'Go example.com/web v1.2.0'],
  ['pkg:deb/debian/bash@5.2?distro=debian-forky%2Fsid', undefined],
  ['pkg:deb/debian/bash@5.2?distro=constructor', undefined],
  ['pkg:deb/debian/bash@5.2', undefined],
  ['pkg:golang/example.com/web@(devel)', undefined],
  ['pkg:npm/a@%', undefined],
])('advisories about %s name %s', (url, expected) => {
  const advised = readPackageUrl(url)?.advised
  expect(advised && `${advised.ecosystem} ${advised.name} ${advised.version}`).toBe(expected)
})

test('an ecosystem of OSV has a release, unless it is a variant with packages of its own', () => {
  const releases = [
    'Debian:12',
    'Ubuntu:Pro:22.04:LTS',
    'Alpine:v3.19',
    'Ubuntu:Pro:FIPS:20.04:LTS',
    'Debian',
  ]
  expect(releases.map((each) => releaseOfEcosystem(each)?.release)).toEqual([
    '12',
    '22.04',
    '3.19',
    undefined,
    undefined,
  ])
})

test.each([
  [
    'dpkg',
    compareDpkgVersions,
    '0~2012 0 1.0~~ 1.0~rc1 1.0 1.0-1~deb12u1 1.0-1 1.0-1+b1 1.0a 1.0+dfsg 1.0.1 1.10 1:0.1',
  ],
  [
    'apk',
    compareApkVersions,
    '1.0_alpha 1.0_rc1 1.0_rc10 1.0 1.0-r2 1.0-r10 1.0_git1 1.0_p1 1.0a 1.0.1 1.05 1.1 1.10',
  ],
])('versions of %s have their order', (_, compare, ascending) => {
  expect(ascending.split(' ').reverse().sort(compare).join(' ')).toBe(ascending)
})

test.each([
  ['1.9.5-r3', '1.9.5p1-r0'],
  ['1.9.5p2-r0', '1.9.5p10-r0'],
  ['5.1_p1-r2', '5.1p1-r0'],
  ['2.0rc1-r0', '2.0-r0'],
  ['0.8.21.r2', '0.8.21-r3'],
  ['1.2.0A', '1.2.0D'],
  ['1.0~12ab-r1', '1.0~34cd-r0'],
])('in Alpine, %s comes before %s', (lower, higher) => {
  expect([isApkVersion(lower), isApkVersion(higher)]).toEqual([true, true])
  expect([compareApkVersions(lower, higher), compareApkVersions(higher, lower)]).toEqual([-1, 1])
})
