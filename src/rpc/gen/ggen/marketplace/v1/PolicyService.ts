// Generated from proto/ggen/marketplace/v1/policy_service.proto by `npm run proto`; do not edit.

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckVersionRequest as _ggen_marketplace_v1_CheckVersionRequest, CheckVersionRequest__Output as _ggen_marketplace_v1_CheckVersionRequest__Output } from '../../../ggen/marketplace/v1/CheckVersionRequest.js';
import type { CheckVersionResponse as _ggen_marketplace_v1_CheckVersionResponse, CheckVersionResponse__Output as _ggen_marketplace_v1_CheckVersionResponse__Output } from '../../../ggen/marketplace/v1/CheckVersionResponse.js';
import type { ListPluginsRequest as _ggen_marketplace_v1_ListPluginsRequest, ListPluginsRequest__Output as _ggen_marketplace_v1_ListPluginsRequest__Output } from '../../../ggen/marketplace/v1/ListPluginsRequest.js';
import type { ListPluginsResponse as _ggen_marketplace_v1_ListPluginsResponse, ListPluginsResponse__Output as _ggen_marketplace_v1_ListPluginsResponse__Output } from '../../../ggen/marketplace/v1/ListPluginsResponse.js';
import type { ListPoliciesRequest as _ggen_marketplace_v1_ListPoliciesRequest, ListPoliciesRequest__Output as _ggen_marketplace_v1_ListPoliciesRequest__Output } from '../../../ggen/marketplace/v1/ListPoliciesRequest.js';
import type { ListPoliciesResponse as _ggen_marketplace_v1_ListPoliciesResponse, ListPoliciesResponse__Output as _ggen_marketplace_v1_ListPoliciesResponse__Output } from '../../../ggen/marketplace/v1/ListPoliciesResponse.js';
import type { PreviewCleanupRequest as _ggen_marketplace_v1_PreviewCleanupRequest, PreviewCleanupRequest__Output as _ggen_marketplace_v1_PreviewCleanupRequest__Output } from '../../../ggen/marketplace/v1/PreviewCleanupRequest.js';
import type { PreviewCleanupResponse as _ggen_marketplace_v1_PreviewCleanupResponse, PreviewCleanupResponse__Output as _ggen_marketplace_v1_PreviewCleanupResponse__Output } from '../../../ggen/marketplace/v1/PreviewCleanupResponse.js';
import type { PreviewPurgeRequest as _ggen_marketplace_v1_PreviewPurgeRequest, PreviewPurgeRequest__Output as _ggen_marketplace_v1_PreviewPurgeRequest__Output } from '../../../ggen/marketplace/v1/PreviewPurgeRequest.js';
import type { PreviewPurgeResponse as _ggen_marketplace_v1_PreviewPurgeResponse, PreviewPurgeResponse__Output as _ggen_marketplace_v1_PreviewPurgeResponse__Output } from '../../../ggen/marketplace/v1/PreviewPurgeResponse.js';
import type { TryPluginRequest as _ggen_marketplace_v1_TryPluginRequest, TryPluginRequest__Output as _ggen_marketplace_v1_TryPluginRequest__Output } from '../../../ggen/marketplace/v1/TryPluginRequest.js';
import type { TryPluginResponse as _ggen_marketplace_v1_TryPluginResponse, TryPluginResponse__Output as _ggen_marketplace_v1_TryPluginResponse__Output } from '../../../ggen/marketplace/v1/TryPluginResponse.js';

export interface PolicyServiceClient extends grpc.Client {
  CheckVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  CheckVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  CheckVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  CheckVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  checkVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  checkVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  checkVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  checkVersion(argument: _ggen_marketplace_v1_CheckVersionRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_CheckVersionResponse__Output>): grpc.ClientUnaryCall;
  
  ListPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  ListPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  ListPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  ListPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  listPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  listPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  listPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  listPlugins(argument: _ggen_marketplace_v1_ListPluginsRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPluginsResponse__Output>): grpc.ClientUnaryCall;
  
  ListPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  ListPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  ListPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  ListPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  listPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  listPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  listPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  listPolicies(argument: _ggen_marketplace_v1_ListPoliciesRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListPoliciesResponse__Output>): grpc.ClientUnaryCall;
  
  PreviewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  PreviewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  PreviewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  PreviewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  previewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  previewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  previewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  previewCleanup(argument: _ggen_marketplace_v1_PreviewCleanupRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewCleanupResponse__Output>): grpc.ClientUnaryCall;
  
  PreviewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  PreviewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  PreviewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  PreviewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  previewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  previewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  previewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  previewPurge(argument: _ggen_marketplace_v1_PreviewPurgeRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewPurgeResponse__Output>): grpc.ClientUnaryCall;
  
  TryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  TryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  TryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  TryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  tryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  tryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  tryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  tryPlugin(argument: _ggen_marketplace_v1_TryPluginRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_TryPluginResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface PolicyServiceHandlers extends grpc.UntypedServiceImplementation {
  CheckVersion: grpc.handleUnaryCall<_ggen_marketplace_v1_CheckVersionRequest__Output, _ggen_marketplace_v1_CheckVersionResponse>;
  
  ListPlugins: grpc.handleUnaryCall<_ggen_marketplace_v1_ListPluginsRequest__Output, _ggen_marketplace_v1_ListPluginsResponse>;
  
  ListPolicies: grpc.handleUnaryCall<_ggen_marketplace_v1_ListPoliciesRequest__Output, _ggen_marketplace_v1_ListPoliciesResponse>;
  
  PreviewCleanup: grpc.handleUnaryCall<_ggen_marketplace_v1_PreviewCleanupRequest__Output, _ggen_marketplace_v1_PreviewCleanupResponse>;
  
  PreviewPurge: grpc.handleUnaryCall<_ggen_marketplace_v1_PreviewPurgeRequest__Output, _ggen_marketplace_v1_PreviewPurgeResponse>;
  
  TryPlugin: grpc.handleUnaryCall<_ggen_marketplace_v1_TryPluginRequest__Output, _ggen_marketplace_v1_TryPluginResponse>;
  
}

export interface PolicyServiceDefinition extends grpc.ServiceDefinition {
  CheckVersion: MethodDefinition<_ggen_marketplace_v1_CheckVersionRequest, _ggen_marketplace_v1_CheckVersionResponse, _ggen_marketplace_v1_CheckVersionRequest__Output, _ggen_marketplace_v1_CheckVersionResponse__Output>
  ListPlugins: MethodDefinition<_ggen_marketplace_v1_ListPluginsRequest, _ggen_marketplace_v1_ListPluginsResponse, _ggen_marketplace_v1_ListPluginsRequest__Output, _ggen_marketplace_v1_ListPluginsResponse__Output>
  ListPolicies: MethodDefinition<_ggen_marketplace_v1_ListPoliciesRequest, _ggen_marketplace_v1_ListPoliciesResponse, _ggen_marketplace_v1_ListPoliciesRequest__Output, _ggen_marketplace_v1_ListPoliciesResponse__Output>
  PreviewCleanup: MethodDefinition<_ggen_marketplace_v1_PreviewCleanupRequest, _ggen_marketplace_v1_PreviewCleanupResponse, _ggen_marketplace_v1_PreviewCleanupRequest__Output, _ggen_marketplace_v1_PreviewCleanupResponse__Output>
  PreviewPurge: MethodDefinition<_ggen_marketplace_v1_PreviewPurgeRequest, _ggen_marketplace_v1_PreviewPurgeResponse, _ggen_marketplace_v1_PreviewPurgeRequest__Output, _ggen_marketplace_v1_PreviewPurgeResponse__Output>
  TryPlugin: MethodDefinition<_ggen_marketplace_v1_TryPluginRequest, _ggen_marketplace_v1_TryPluginResponse, _ggen_marketplace_v1_TryPluginRequest__Output, _ggen_marketplace_v1_TryPluginResponse__Output>
}
