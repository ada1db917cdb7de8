// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.


export interface Downloader {
  'account'?: (string);
  'keyId'?: (string);
  'label'?: (string);
  'days'?: (string)[];
}

export interface Downloader__Output {
  'account': (string);
  'keyId': (string);
  'label': (string);
  'days': (string)[];
}
