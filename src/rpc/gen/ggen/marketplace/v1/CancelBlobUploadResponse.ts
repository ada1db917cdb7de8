// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.


export interface CancelBlobUploadResponse {
}

export interface CancelBlobUploadResponse__Output {
}
