// Generated from proto/ggen/marketplace/v1/package_store_service.proto by `npm run proto`; do not edit.


export interface CompactRequest {
  'endLeases'?: (boolean);
  'requestId'?: (Buffer | Uint8Array | string);
}

export interface CompactRequest__Output {
  'endLeases': (boolean);
  'requestId': (Buffer);
}
