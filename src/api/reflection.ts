import { type Server, status } from '@grpc/grpc-js'
import { QUOTED_LENGTH_MAX, startOfText } from '../model/quoted.js'
import type { ServerReflectionRequest__Output } from '../rpc/gen/grpc/reflection/v1/ServerReflectionRequest.js'
import type { ServerReflectionResponse } from '../rpc/gen/grpc/reflection/v1/ServerReflectionResponse.js'
import { readDescriptorSet, serviceDefinition } from '../rpc/services.js'
import { type ApiContext, twoWayStream } from './call.js'
import { type DescribedFile, DescriptorIndex } from './descriptor-index.js'
import { toleratingUndecodable } from './request-decoding.js'
import { readMessages } from './upload.js'

type Answer = Omit<ServerReflectionResponse, 'validHost' | 'originalRequest' | 'messageResponse'>

const REFLECTION_SERVICES = [
  'grpc.reflection.v1.ServerReflection',
  'grpc.reflection.v1alpha.ServerReflection',
] as const

/**
 * Adds server reflection, v1 and v1alpha, which have the same wire format. It returns the compiled descriptors byte for
 * byte.
 * @param services full names of the server's other services
 */
export function addReflection(server: Server, services: readonly string[], api: ApiContext): void {
  // An upgrade may replace the file, so it is read now. Decoding it would slow down the start, and few callers ask for it.
  const descriptorSet = readDescriptorSet()
  let index: DescriptorIndex | undefined
  const names = [...services, ...REFLECTION_SERVICES].sort()
  const handlers = {
    ServerReflectionInfo: twoWayStream<ServerReflectionRequest__Output, ServerReflectionResponse>(
      api,
      'ServerReflectionInfo',
      async (call, send) => {
        for await (const request of readMessages<ServerReflectionRequest__Output>(call, api.clock)) {
          index ??= new DescriptorIndex(descriptorSet)
          const { messageRequest: _, ...originalRequest } = request
          await send({ validHost: request.host, originalRequest, ...answer(request, index, names) })
        }
      },
      bytesOf,
    ),
  }
  for (const name of REFLECTION_SERVICES)
    server.addService(toleratingUndecodable(serviceDefinition(name)), handlers)
}

/** Estimates the size of a response. Only its files can be large. */
function bytesOf({ fileDescriptorResponse }: ServerReflectionResponse): number {
  const files = fileDescriptorResponse?.fileDescriptorProto ?? []
  return files.reduce<number>((bytes, file) => bytes + file.length, 1024)
}

function answer(
  request: ServerReflectionRequest__Output,
  index: DescriptorIndex,
  services: readonly string[],
): Answer {
  switch (request.messageRequest) {
    case 'listServices':
      return { listServicesResponse: { service: services.map((name) => ({ name })) } }
    case 'fileByFilename':
      return files(index, index.file(request.fileByFilename ?? ''), `file ${request.fileByFilename}`)
    case 'fileContainingSymbol': {
      const symbol = (request.fileContainingSymbol ?? '').replace(/^\./, '')
      return files(index, index.fileOfSymbol(symbol), `symbol ${symbol}`)
    }
    case 'fileContainingExtension': {
      const { containingType = '', extensionNumber = 0 } = request.fileContainingExtension ?? {}
      const file = index.fileOfExtension(containingType, extensionNumber)
      return files(index, file, `extension ${extensionNumber} of ${containingType}`)
    }
    case 'allExtensionNumbersOfType': {
      const type = request.allExtensionNumbersOfType ?? ''
      const numbers = index.extensionNumbers(type)
      if (numbers === undefined) return notFound(`message ${type}`)
      return { allExtensionNumbersResponse: { baseTypeName: type, extensionNumber: numbers } }
    }
    default:
      return {
        errorResponse: { errorCode: status.INVALID_ARGUMENT, errorMessage: 'the request is empty' },
      }
  }
}

function files(index: DescriptorIndex, file: DescribedFile | undefined, what: string): Answer {
  if (file === undefined) return notFound(what)
  const fileDescriptorProto = index.withImports(file).map(({ bytes }) => bytes)
  return { fileDescriptorResponse: { fileDescriptorProto } }
}

function notFound(what: string): Answer {
  return {
    errorResponse: {
      errorCode: status.NOT_FOUND,
      errorMessage: `this server does not know ${startOfText(what, QUOTED_LENGTH_MAX)}`,
    },
  }
}
