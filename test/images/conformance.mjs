// The conformance suite of the OCI distribution specification.
import { execFile } from 'node:child_process'
import { promisify } from 'node:util'

/** Far fewer would mean that the suite did not run. */
const PASSED_MIN = 700

/** Runs it with its default settings, but without sha512. @returns the tests that failed or were skipped */
export async function conformance({ newUser, token }, address) {
  const user = newUser('conformance')
  const env = {
    ...user.env,
    OCI_REGISTRY: new URL(address).host,
    OCI_TLS: 'disabled',
    OCI_USERNAME: '__token__',
    OCI_PASSWORD: token,
    OCI_DATA_SHA512: 'false',
  }
  // Its exit code is 0 after a skip, and if it cannot start.
  const { stdout, stderr } = await promisify(execFile)('conformance', {
    cwd: user.project,
    env,
    maxBuffer: 2 ** 26,
  }).catch((error) => error)
  const count = (status) => Number(new RegExp(`^  ${status}\\.+: +(\\d+)$`, 'm').exec(stdout)?.[1])
  const [passed, skipped, failed, disabled] = [
    count('Pass'),
    count('Skip'),
    count('FAIL') + count('Error'),
    count('Disabled'),
  ]
  console.log(`    ${passed} passed, ${failed} failed, ${skipped} skipped, ${disabled} switched off`)
  if (passed >= PASSED_MIN && skipped + failed === 0) return []
  const wrong = [...stdout.matchAll(/^ *(.*: (?:Skip|FAIL|Error))\n +- (.*)/gm)].map(
    ([, test, why]) => `${test}: ${why}`,
  )
  return wrong.length > 0 ? wrong : [`only ${passed} tests passed: ${stderr.slice(-1_500)}`]
}
