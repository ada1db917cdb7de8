// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.

import type { NodeRole as _ggen_marketplace_v1_NodeRole, NodeRole__Output as _ggen_marketplace_v1_NodeRole__Output } from '../../../ggen/marketplace/v1/NodeRole.js';
import type { StateHash as _ggen_marketplace_v1_StateHash, StateHash__Output as _ggen_marketplace_v1_StateHash__Output } from '../../../ggen/marketplace/v1/StateHash.js';
import type { ClientConnections as _ggen_marketplace_v1_ClientConnections, ClientConnections__Output as _ggen_marketplace_v1_ClientConnections__Output } from '../../../ggen/marketplace/v1/ClientConnections.js';
import type { DiskUse as _ggen_marketplace_v1_DiskUse, DiskUse__Output as _ggen_marketplace_v1_DiskUse__Output } from '../../../ggen/marketplace/v1/DiskUse.js';
import type { Long } from '@grpc/proto-loader';

export interface NodeStatus {
  'id'?: (string);
  'address'?: (string);
  'reachable'?: (boolean);
  'role'?: (_ggen_marketplace_v1_NodeRole);
  'term'?: (number | string | Long);
  'commitIndex'?: (number | string | Long);
  'appliedIndex'?: (number | string | Long);
  'stateHash'?: (_ggen_marketplace_v1_StateHash | null);
  'blobsMissing'?: (number | string | Long);
  'fault'?: (string);
  'peerAddress'?: (string);
  'voter'?: (boolean);
  'blobsCounted'?: (boolean);
  'leaving'?: (boolean);
  'trouble'?: (string);
  'clusterVersionMax'?: (number);
  'build'?: (string);
  'clients'?: (_ggen_marketplace_v1_ClientConnections | null);
  'clockAheadMs'?: (number | string | Long);
  'disk'?: (_ggen_marketplace_v1_DiskUse | null);
  'mirror'?: (boolean);
  'startedMs'?: (number | string | Long);
  'backupMs'?: (number | string | Long);
  'certificateUntilMs'?: (number | string | Long);
  'blobsLost'?: (number | string | Long);
  '_clockAheadMs'?: "clockAheadMs";
}

export interface NodeStatus__Output {
  'id': (string);
  'address': (string);
  'reachable': (boolean);
  'role': (_ggen_marketplace_v1_NodeRole__Output);
  'term': (number);
  'commitIndex': (number);
  'appliedIndex': (number);
  'stateHash': (_ggen_marketplace_v1_StateHash__Output | null);
  'blobsMissing': (number);
  'fault': (string);
  'peerAddress': (string);
  'voter': (boolean);
  'blobsCounted': (boolean);
  'leaving': (boolean);
  'trouble': (string);
  'clusterVersionMax': (number);
  'build': (string);
  'clients': (_ggen_marketplace_v1_ClientConnections__Output | null);
  'clockAheadMs'?: (number);
  'disk': (_ggen_marketplace_v1_DiskUse__Output | null);
  'mirror': (boolean);
  'startedMs': (number);
  'backupMs': (number);
  'certificateUntilMs': (number);
  'blobsLost': (number);
  '_clockAheadMs'?: "clockAheadMs";
}
