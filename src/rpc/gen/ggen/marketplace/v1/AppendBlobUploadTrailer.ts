// Generated from proto/ggen/marketplace/v1/image_service.proto by `npm run proto`; do not edit.


export interface AppendBlobUploadTrailer {
}

export interface AppendBlobUploadTrailer__Output {
}
