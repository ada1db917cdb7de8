import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import {
  type ChannelCredentials,
  type ClientOptions,
  type MethodDefinition,
  makeClientConstructor,
} from '@grpc/grpc-js'
import protobuf from 'protobufjs/light.js'
import { isSocketFile } from '../model/address.js'
import { assert } from '../model/assert.js'
import { DEFERRED_CANCEL } from './deferred-cancel.js'
import type { Messages, ServiceClients, ServiceDefinitions } from './gen/names.js'
import { CLIENT_CHANNEL_OPTIONS } from './http2-window.js'

export type { Messages, ServiceClients, ServiceDefinitions } from './gen/names.js'

const PROTO_FOLDER = fileURLToPath(new URL('../../proto', import.meta.url))

/**
 * Format of messages in the program: camelCase names, 64-bit integers as numbers (never above 2^53−1), enum values as
 * names, defaults filled in, an extra field that names the set member of each `oneof`, and bytes as Buffer.
 * proto/build.mjs generates the types with the same options.
 */
const MESSAGE_FORMAT: protobuf.IConversionOptions = {
  longs: Number,
  enums: String,
  defaults: true,
  oneofs: true,
}

/** Reads and writes one type of message. */
export interface MessageCodec<Input, Output> {
  readonly serialize: (message: Input) => Buffer
  readonly deserialize: (bytes: Buffer) => Output
}

let schema: protobuf.Root | undefined

/** Returns the argument of `Server.addService`, as in `serviceDefinition('ggen.marketplace.v1.RegistryService')`. */
export function serviceDefinition<Name extends keyof ServiceDefinitions>(
  name: Name,
): ServiceDefinitions[Name] {
  const methods = readSchema()
    .lookupService(name)
    .methodsArray.map((method) => {
      const request = codecOf(method.resolvedRequestType)
      const response = codecOf(method.resolvedResponseType)
      const definition: MethodDefinition<unknown, unknown> = {
        path: `/${name}/${method.name}`,
        originalName: `${method.name.charAt(0).toLowerCase()}${method.name.slice(1)}`,
        requestStream: method.requestStream ?? false,
        responseStream: method.responseStream ?? false,
        requestSerialize: request.serialize,
        requestDeserialize: request.deserialize,
        responseSerialize: response.serialize,
        responseDeserialize: response.deserialize,
      }
      return [method.name, definition]
    })
  return Object.fromEntries(methods) as unknown as ServiceDefinitions[Name]
}

/** Returns the target for grpc-js. It has a scheme, since grpc-js would take the host in `dns:7401` for one. */
export function targetOf(address: string): string {
  return isSocketFile(address) ? address : `dns:${address}`
}

/** Creates a client of one service, with this project's flow-control windows. It connects with the first call. */
export function createServiceClient<Name extends keyof ServiceClients & keyof ServiceDefinitions>(
  name: Name,
  address: string,
  credentials: ChannelCredentials,
  options?: ClientOptions,
): ServiceClients[Name] {
  const Client = makeClientConstructor(serviceDefinition(name), name)
  const all = { ...CLIENT_CHANNEL_OPTIONS, ...DEFERRED_CANCEL, ...options }
  return new Client(targetOf(address), credentials, all) as unknown as ServiceClients[Name]
}

/** Returns the codec of a message that is not sent by a method itself, such as the details of an error. */
export function messageType<Name extends keyof Messages>(
  name: Name,
): MessageCodec<Messages[Name]['input'], Messages[Name]['output']> {
  return codecOf(readSchema().lookupType(name)) as MessageCodec<
    Messages[Name]['input'],
    Messages[Name]['output']
  >
}

/** Returns the codec of any message. */
export function codecOf(type: protobuf.Type | null): MessageCodec<unknown, unknown> {
  assert(type !== null, 'the schema has all types')
  return {
    serialize: (message) => type.encode(type.fromObject(message as object)).finish() as Buffer,
    deserialize: (bytes) => type.toObject(type.decode(bytes), MESSAGE_FORMAT),
  }
}

/** Returns the types of a method; undefined if the service has none of this name. */
export function findMethodType(service: keyof ServiceDefinitions, name: string): protobuf.Method | undefined {
  const { methods } = readSchema().lookupService(service)
  const method = Object.hasOwn(methods, name) ? methods[name] : undefined
  method?.resolve()
  return method
}

/** Reads the schema at the first use. proto/build.mjs makes it from the proto files, because their text takes longer to read. */
function readSchema(): protobuf.Root {
  schema ??= protobuf.Root.fromJSON(JSON.parse(readFileSync(join(PROTO_FOLDER, 'schema.json'), 'utf8')))
  return schema
}

/** Returns all compiled proto files for reflection, as a serialized google.protobuf.FileDescriptorSet. */
export function readDescriptorSet(): Uint8Array {
  return readFileSync(join(PROTO_FOLDER, 'descriptors.binpb'))
}
