// Generated from proto/ggen/marketplace/v1/cluster_service.proto by `npm run proto`; do not edit.


export interface GetUsageRequest {
}

export interface GetUsageRequest__Output {
}
