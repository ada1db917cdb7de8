// Generated from proto/ggen/marketplace/v1/upstream_service.proto by `npm run proto`; do not edit.


export interface GetUpstreamAdvisoriesResponse {
  'document'?: (Buffer | Uint8Array | string);
}

export interface GetUpstreamAdvisoriesResponse__Output {
  'document': (Buffer);
}
