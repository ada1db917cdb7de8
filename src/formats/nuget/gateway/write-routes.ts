import type { FastifyInstance } from 'fastify'
import type { StreamedBody } from '../../../gateway/edge/streamed-body.js'
import { receiveFile } from '../../../gateway/files/receive-file.js'
import { readUploadForm } from '../../../gateway/files/upload-form.js'
import type { GatewayParts } from '../../../gateway/gateway.js'
import { badRequest } from '../../../gateway/gateway-error.js'
import { refuseCrossOriginForm } from '../../../gateway/request-guard.js'
import { addPushedFile } from './pushed-file.js'
import { packageIn, versionIn } from './read-routes.js'
import { setWarning } from './warning-header.js'

/** Its one file is always called `package.nupkg`. */
const FORM = { fields: [], tools: '`dotnet nuget push`' } as const

interface Path {
  readonly Params: { readonly id: string; readonly version: string }
}

/** Push, unlist and list again: https://learn.microsoft.com/nuget/api/package-publish-resource. */
export function writeRoutes(app: FastifyInstance, parts: GatewayParts): void {
  const idIn = ({ id, version }: Path['Params']) => ({ ...packageIn(id), version: versionIn(version) })

  app.put<{ Body: StreamedBody }>('/package', async (request, reply) => {
    const { body } = request
    const { fileName, content } = await readUploadForm(request.headers, body, FORM)
    if (fileName === undefined) throw badRequest('the form has no file', `push with ${FORM.tools}`)
    // Only the package says its id, so the node checks the right when it is added.
    await using file = await receiveFile(parts, request, { content, body })
    const { created, warnings } = await addPushedFile(parts, parts.callerOf(request), file)
    for (const each of warnings) setWarning(reply, each)
    return reply.code(created ? 201 : 200).send()
  })

  app.delete<Path>('/package/:id/:version', async (request, reply) => {
    const { client, requiredSigner } = parts.callerOf(request)
    await client.yank(idIn(request.params), undefined, requiredSigner)
    return reply.code(204).send()
  })

  app.post<Path>('/package/:id/:version', async (request, reply) => {
    refuseCrossOriginForm(request)
    const { client, requiredSigner } = parts.callerOf(request)
    await client.unyank(idIn(request.params), requiredSigner)
    return reply.send()
  })
}
