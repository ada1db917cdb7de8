// Generated from proto/ggen/marketplace/v1/inventory_service.proto by `npm run proto`; do not edit.


export interface ReportedPulls {
  'repository'?: (string);
  'digest'?: (string);
  'count'?: (number);
}

export interface ReportedPulls__Output {
  'repository': (string);
  'digest': (string);
  'count': (number);
}
