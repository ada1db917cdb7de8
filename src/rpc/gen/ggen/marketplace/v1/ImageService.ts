// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { AppendBlobUploadRequest as _ggen_marketplace_v1_AppendBlobUploadRequest, AppendBlobUploadRequest__Output as _ggen_marketplace_v1_AppendBlobUploadRequest__Output } from '../../../ggen/marketplace/v1/AppendBlobUploadRequest.js';
import type { BlobUpload as _ggen_marketplace_v1_BlobUpload, BlobUpload__Output as _ggen_marketplace_v1_BlobUpload__Output } from '../../../ggen/marketplace/v1/BlobUpload.js';
import type { BlobUploadRequest as _ggen_marketplace_v1_BlobUploadRequest, BlobUploadRequest__Output as _ggen_marketplace_v1_BlobUploadRequest__Output } from '../../../ggen/marketplace/v1/BlobUploadRequest.js';
import type { CancelBlobUploadResponse as _ggen_marketplace_v1_CancelBlobUploadResponse, CancelBlobUploadResponse__Output as _ggen_marketplace_v1_CancelBlobUploadResponse__Output } from '../../../ggen/marketplace/v1/CancelBlobUploadResponse.js';
import type { ChangeImageRequest as _ggen_marketplace_v1_ChangeImageRequest, ChangeImageRequest__Output as _ggen_marketplace_v1_ChangeImageRequest__Output } from '../../../ggen/marketplace/v1/ChangeImageRequest.js';
import type { ChangeImageResponse as _ggen_marketplace_v1_ChangeImageResponse, ChangeImageResponse__Output as _ggen_marketplace_v1_ChangeImageResponse__Output } from '../../../ggen/marketplace/v1/ChangeImageResponse.js';
import type { GetImageBlobRequest as _ggen_marketplace_v1_GetImageBlobRequest, GetImageBlobRequest__Output as _ggen_marketplace_v1_GetImageBlobRequest__Output } from '../../../ggen/marketplace/v1/GetImageBlobRequest.js';
import type { GetImageBlobResponse as _ggen_marketplace_v1_GetImageBlobResponse, GetImageBlobResponse__Output as _ggen_marketplace_v1_GetImageBlobResponse__Output } from '../../../ggen/marketplace/v1/GetImageBlobResponse.js';
import type { GetManifestRequest as _ggen_marketplace_v1_GetManifestRequest, GetManifestRequest__Output as _ggen_marketplace_v1_GetManifestRequest__Output } from '../../../ggen/marketplace/v1/GetManifestRequest.js';
import type { GetManifestResponse as _ggen_marketplace_v1_GetManifestResponse, GetManifestResponse__Output as _ggen_marketplace_v1_GetManifestResponse__Output } from '../../../ggen/marketplace/v1/GetManifestResponse.js';
import type { ListImageTagsRequest as _ggen_marketplace_v1_ListImageTagsRequest, ListImageTagsRequest__Output as _ggen_marketplace_v1_ListImageTagsRequest__Output } from '../../../ggen/marketplace/v1/ListImageTagsRequest.js';
import type { ListImageTagsResponse as _ggen_marketplace_v1_ListImageTagsResponse, ListImageTagsResponse__Output as _ggen_marketplace_v1_ListImageTagsResponse__Output } from '../../../ggen/marketplace/v1/ListImageTagsResponse.js';
import type { ListManifestsRequest as _ggen_marketplace_v1_ListManifestsRequest, ListManifestsRequest__Output as _ggen_marketplace_v1_ListManifestsRequest__Output } from '../../../ggen/marketplace/v1/ListManifestsRequest.js';
import type { ListManifestsResponse as _ggen_marketplace_v1_ListManifestsResponse, ListManifestsResponse__Output as _ggen_marketplace_v1_ListManifestsResponse__Output } from '../../../ggen/marketplace/v1/ListManifestsResponse.js';
import type { ListReferrersRequest as _ggen_marketplace_v1_ListReferrersRequest, ListReferrersRequest__Output as _ggen_marketplace_v1_ListReferrersRequest__Output } from '../../../ggen/marketplace/v1/ListReferrersRequest.js';
import type { ListReferrersResponse as _ggen_marketplace_v1_ListReferrersResponse, ListReferrersResponse__Output as _ggen_marketplace_v1_ListReferrersResponse__Output } from '../../../ggen/marketplace/v1/ListReferrersResponse.js';
import type { ListRepositoriesRequest as _ggen_marketplace_v1_ListRepositoriesRequest, ListRepositoriesRequest__Output as _ggen_marketplace_v1_ListRepositoriesRequest__Output } from '../../../ggen/marketplace/v1/ListRepositoriesRequest.js';
import type { ListRepositoriesResponse as _ggen_marketplace_v1_ListRepositoriesResponse, ListRepositoriesResponse__Output as _ggen_marketplace_v1_ListRepositoriesResponse__Output } from '../../../ggen/marketplace/v1/ListRepositoriesResponse.js';
import type { PreviewImageTakedownRequest as _ggen_marketplace_v1_PreviewImageTakedownRequest, PreviewImageTakedownRequest__Output as _ggen_marketplace_v1_PreviewImageTakedownRequest__Output } from '../../../ggen/marketplace/v1/PreviewImageTakedownRequest.js';
import type { PreviewImageTakedownResponse as _ggen_marketplace_v1_PreviewImageTakedownResponse, PreviewImageTakedownResponse__Output as _ggen_marketplace_v1_PreviewImageTakedownResponse__Output } from '../../../ggen/marketplace/v1/PreviewImageTakedownResponse.js';

export interface ImageServiceClient extends grpc.Client {
  AppendBlobUpload(metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  AppendBlobUpload(metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  AppendBlobUpload(options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  AppendBlobUpload(callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  appendBlobUpload(metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  appendBlobUpload(metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  appendBlobUpload(options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  appendBlobUpload(callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientWritableStream<_ggen_marketplace_v1_AppendBlobUploadRequest>;
  
  CancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  CancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  CancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  CancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  cancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  cancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  cancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  cancelBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_CancelBlobUploadResponse__Output>): grpc.ClientUnaryCall;
  
  ChangeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  ChangeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  ChangeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  ChangeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  changeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  changeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  changeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  changeImage(argument: _ggen_marketplace_v1_ChangeImageRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ChangeImageResponse__Output>): grpc.ClientUnaryCall;
  
  GetBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  GetBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  GetBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  GetBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  getBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  getBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  getBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  getBlobUpload(argument: _ggen_marketplace_v1_BlobUploadRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_BlobUpload__Output>): grpc.ClientUnaryCall;
  
  GetImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  GetImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  GetImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  GetImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  getImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  getImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  getImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  getImageBlob(argument: _ggen_marketplace_v1_GetImageBlobRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_GetImageBlobResponse__Output>): grpc.ClientUnaryCall;
  
  GetManifest(argument: _ggen_marketplace_v1_GetManifestRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  GetManifest(argument: _ggen_marketplace_v1_GetManifestRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  GetManifest(argument: _ggen_marketplace_v1_GetManifestRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  GetManifest(argument: _ggen_marketplace_v1_GetManifestRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  getManifest(argument: _ggen_marketplace_v1_GetManifestRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  getManifest(argument: _ggen_marketplace_v1_GetManifestRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  getManifest(argument: _ggen_marketplace_v1_GetManifestRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  getManifest(argument: _ggen_marketplace_v1_GetManifestRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_GetManifestResponse__Output>): grpc.ClientUnaryCall;
  
  ListImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  ListImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  ListImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  ListImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  listImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  listImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  listImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  listImageTags(argument: _ggen_marketplace_v1_ListImageTagsRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListImageTagsResponse__Output>): grpc.ClientUnaryCall;
  
  ListManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  ListManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  ListManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  ListManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  listManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  listManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  listManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  listManifests(argument: _ggen_marketplace_v1_ListManifestsRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListManifestsResponse__Output>): grpc.ClientUnaryCall;
  
  ListReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  ListReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  ListReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  ListReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  listReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  listReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  listReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  listReferrers(argument: _ggen_marketplace_v1_ListReferrersRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListReferrersResponse__Output>): grpc.ClientUnaryCall;
  
  ListRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  ListRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  ListRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  ListRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  listRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  listRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  listRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  listRepositories(argument: _ggen_marketplace_v1_ListRepositoriesRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_ListRepositoriesResponse__Output>): grpc.ClientUnaryCall;
  
  PreviewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  PreviewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  PreviewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  PreviewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  previewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  previewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  previewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  previewImageTakedown(argument: _ggen_marketplace_v1_PreviewImageTakedownRequest, callback: grpc.requestCallback<_ggen_marketplace_v1_PreviewImageTakedownResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ImageServiceHandlers extends grpc.UntypedServiceImplementation {
  AppendBlobUpload: grpc.handleClientStreamingCall<_ggen_marketplace_v1_AppendBlobUploadRequest__Output, _ggen_marketplace_v1_BlobUpload>;
  
  CancelBlobUpload: grpc.handleUnaryCall<_ggen_marketplace_v1_BlobUploadRequest__Output, _ggen_marketplace_v1_CancelBlobUploadResponse>;
  
  ChangeImage: grpc.handleUnaryCall<_ggen_marketplace_v1_ChangeImageRequest__Output, _ggen_marketplace_v1_ChangeImageResponse>;
  
  GetBlobUpload: grpc.handleUnaryCall<_ggen_marketplace_v1_BlobUploadRequest__Output, _ggen_marketplace_v1_BlobUpload>;
  
  GetImageBlob: grpc.handleUnaryCall<_ggen_marketplace_v1_GetImageBlobRequest__Output, _ggen_marketplace_v1_GetImageBlobResponse>;
  
  GetManifest: grpc.handleUnaryCall<_ggen_marketplace_v1_GetManifestRequest__Output, _ggen_marketplace_v1_GetManifestResponse>;
  
  ListImageTags: grpc.handleUnaryCall<_ggen_marketplace_v1_ListImageTagsRequest__Output, _ggen_marketplace_v1_ListImageTagsResponse>;
  
  ListManifests: grpc.handleUnaryCall<_ggen_marketplace_v1_ListManifestsRequest__Output, _ggen_marketplace_v1_ListManifestsResponse>;
  
  ListReferrers: grpc.handleUnaryCall<_ggen_marketplace_v1_ListReferrersRequest__Output, _ggen_marketplace_v1_ListReferrersResponse>;
  
  ListRepositories: grpc.handleUnaryCall<_ggen_marketplace_v1_ListRepositoriesRequest__Output, _ggen_marketplace_v1_ListRepositoriesResponse>;
  
  PreviewImageTakedown: grpc.handleUnaryCall<_ggen_marketplace_v1_PreviewImageTakedownRequest__Output, _ggen_marketplace_v1_PreviewImageTakedownResponse>;
  
}

export interface ImageServiceDefinition extends grpc.ServiceDefinition {
  AppendBlobUpload: MethodDefinition<_ggen_marketplace_v1_AppendBlobUploadRequest, _ggen_marketplace_v1_BlobUpload, _ggen_marketplace_v1_AppendBlobUploadRequest__Output, _ggen_marketplace_v1_BlobUpload__Output>
  CancelBlobUpload: MethodDefinition<_ggen_marketplace_v1_BlobUploadRequest, _ggen_marketplace_v1_CancelBlobUploadResponse, _ggen_marketplace_v1_BlobUploadRequest__Output, _ggen_marketplace_v1_CancelBlobUploadResponse__Output>
  ChangeImage: MethodDefinition<_ggen_marketplace_v1_ChangeImageRequest, _ggen_marketplace_v1_ChangeImageResponse, _ggen_marketplace_v1_ChangeImageRequest__Output, _ggen_marketplace_v1_ChangeImageResponse__Output>
  GetBlobUpload: MethodDefinition<_ggen_marketplace_v1_BlobUploadRequest, _ggen_marketplace_v1_BlobUpload, _ggen_marketplace_v1_BlobUploadRequest__Output, _ggen_marketplace_v1_BlobUpload__Output>
  GetImageBlob: MethodDefinition<_ggen_marketplace_v1_GetImageBlobRequest, _ggen_marketplace_v1_GetImageBlobResponse, _ggen_marketplace_v1_GetImageBlobRequest__Output, _ggen_marketplace_v1_GetImageBlobResponse__Output>
  GetManifest: MethodDefinition<_ggen_marketplace_v1_GetManifestRequest, _ggen_marketplace_v1_GetManifestResponse, _ggen_marketplace_v1_GetManifestRequest__Output, _ggen_marketplace_v1_GetManifestResponse__Output>
  ListImageTags: MethodDefinition<_ggen_marketplace_v1_ListImageTagsRequest, _ggen_marketplace_v1_ListImageTagsResponse, _ggen_marketplace_v1_ListImageTagsRequest__Output, _ggen_marketplace_v1_ListImageTagsResponse__Output>
  ListManifests: MethodDefinition<_ggen_marketplace_v1_ListManifestsRequest, _ggen_marketplace_v1_ListManifestsResponse, _ggen_marketplace_v1_ListManifestsRequest__Output, _ggen_marketplace_v1_ListManifestsResponse__Output>
  ListReferrers: MethodDefinition<_ggen_marketplace_v1_ListReferrersRequest, _ggen_marketplace_v1_ListReferrersResponse, _ggen_marketplace_v1_ListReferrersRequest__Output, _ggen_marketplace_v1_ListReferrersResponse__Output>
  ListRepositories: MethodDefinition<_ggen_marketplace_v1_ListRepositoriesRequest, _ggen_marketplace_v1_ListRepositoriesResponse, _ggen_marketplace_v1_ListRepositoriesRequest__Output, _ggen_marketplace_v1_ListRepositoriesResponse__Output>
  PreviewImageTakedown: MethodDefinition<_ggen_marketplace_v1_PreviewImageTakedownRequest, _ggen_marketplace_v1_PreviewImageTakedownResponse, _ggen_marketplace_v1_PreviewImageTakedownRequest__Output, _ggen_marketplace_v1_PreviewImageTakedownResponse__Output>
}
