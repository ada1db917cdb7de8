// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.

import type { Long } from '@grpc/proto-loader';

export interface DiskUse {
  'freeBytes'?: (number | string | Long);
  'sizeBytes'?: (number | string | Long);
  'reserveBytes'?: (number | string | Long);
  'growthBytesPerDay'?: (number | string | Long);
  '_reserveBytes'?: "reserveBytes";
  '_growthBytesPerDay'?: "growthBytesPerDay";
}

export interface DiskUse__Output {
  'freeBytes': (number);
  'sizeBytes': (number);
  'reserveBytes'?: (number);
  'growthBytesPerDay'?: (number);
  '_reserveBytes'?: "reserveBytes";
  '_growthBytesPerDay'?: "growthBytesPerDay";
}
