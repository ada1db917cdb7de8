import type { FastifyReply } from 'fastify'

/** Proxies read the head of an answer into a buffer of 4 KiB. */
const WARNING_LENGTH_MAX = 1_000

/** Clients print this header, whatever the status. */
export function setWarning(reply: FastifyReply, text: string): void {
  reply.header('x-nuget-warning', text.replace(/[^ -~]+/g, '?').slice(0, WARNING_LENGTH_MAX))
}
