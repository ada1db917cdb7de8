import { Client, credentials, Metadata, type MethodDefinition } from '@grpc/grpc-js'
import { type ApiMethod, methodOfPath } from '../../src/access/method-access.js'
import { SERVICES } from '../../src/client/transport/endpoint.js'
import { CLUSTER_VERSION } from '../../src/model/command.js'
import { NAMES_HEADER } from '../../src/model/names-header.js'
import type { ClusterId } from '../../src/model/node-id.js'
import { serviceDefinition } from '../../src/rpc/services.js'
import { authorizationText } from '../../src/trust/authorization.js'
import type { Signer } from '../../src/trust/signer.js'
import { signStatement } from '../../src/trust/statement.js'
import { detailsOf } from '../registry/api-server.js'

const METHODS = new Map(
  Object.values(SERVICES)
    .flatMap((name) => Object.values(serviceDefinition(name)) as MethodDefinition<object, object>[])
    .map((each) => [methodOfPath(each.path), each]),
)

/** Calls any method of one node, and returns all that it answers: messages, and the error with its details. */
export class RawCaller implements Disposable {
  readonly #client: Client
  readonly #metadata = new Metadata()

  constructor(address: string, clusterId: ClusterId, signer: Signer | undefined) {
    this.#client = new Client(address, credentials.createInsecure())
    this.#metadata.set(NAMES_HEADER, String(CLUSTER_VERSION))
    if (signer === undefined) return
    const statement = signStatement(signer, 'proof', {
      action: 'identify',
      clusterId,
      signedAtMs: Date.now(),
    })
    this.#metadata.set('authorization', authorizationText({ kind: 'proof', statement }))
  }

  call(method: ApiMethod, request: object): Promise<unknown[]> {
    const { path, requestSerialize, responseDeserialize } = METHODS.get(method) as MethodDefinition<
      object,
      object
    >
    const call = this.#client.makeBidiStreamRequest(
      path,
      requestSerialize,
      responseDeserialize,
      this.#metadata,
    )
    const answers: unknown[] = []
    return new Promise((resolve) => {
      call.on('data', (message) => {
        answers.push(message)
        // A watch has sent all that there is when it reports progress.
        if (method !== 'Watch' || !message.progress || answers.length === 1) return
        resolve([...answers])
        call.cancel()
      })
      call.on('error', (error) =>
        resolve([...answers, { error: error.message, ...detailsOf(error as never) }]),
      )
      call.on('end', () => setImmediate(resolve, answers))
      call.end(request)
    })
  }

  [Symbol.dispose](): void {
    this.#client.close()
  }
}
