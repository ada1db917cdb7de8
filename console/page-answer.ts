import { hash } from 'node:crypto'
import { promisify } from 'node:util'
import { gzip } from 'node:zlib'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { h, type VNode } from 'preact'
import { renderToString } from 'preact-render-to-string'
import { acceptsGzip, hasTag } from '../src/gateway/document.js'
import { type Site, SiteProvider } from './site.js'

const compress = promisify(gzip)

/** A page loads only files of this gateway, runs no code in its text, and cannot be shown inside another page. */
export const PAGE_HEADERS = {
  'content-security-policy': [
    "default-src 'none'",
    "script-src 'self'",
    "style-src 'self'",
    "font-src 'self'",
    "img-src 'self'",
    "connect-src 'self'",
    "form-action 'self'",
    "frame-ancestors 'none'",
    "base-uri 'none'",
  ].join('; '),
  // Without any referrer, browsers would not say either that a form comes from this gateway.
  'referrer-policy': 'same-origin',
  'cross-origin-opener-policy': 'same-origin',
} as const

/** Characters that turn the direction of the text after them. Authors could make a name look like another one. */
const DIRECTIONS = /[\u202a-\u202e\u2066-\u2069]/g

/** Answers with a page, or with 304 if the browser has it already. */
export async function sendPage(
  request: FastifyRequest,
  reply: FastifyReply,
  site: Site,
  page: VNode,
  status = 200,
): Promise<FastifyReply> {
  const html = renderToString(h(SiteProvider, { value: site, children: page }))
  const text = `<!doctype html>${html.replace(DIRECTIONS, '')}`
  const etag = `"${hash('sha256', text, 'base64url').slice(0, 27)}"`
  reply
    .code(status)
    .headers(PAGE_HEADERS)
    .type('text/html; charset=utf-8')
    .header('cache-control', 'private, no-cache')
    .header('vary', 'accept-encoding, cookie')
  if (status === 200) {
    reply.header('etag', `W/${etag}`)
    if (hasTag(request.headers['if-none-match'], etag)) return reply.code(304).send()
  }
  if (!acceptsGzip(request.headers['accept-encoding'])) return reply.send(text)
  return reply.header('content-encoding', 'gzip').send(await compress(text))
}
