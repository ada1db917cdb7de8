// Generated from proto/ggen/marketplace/v1/trust_service.proto by `npm run proto`; do not edit.


export interface FinishSsoTestResponse {
}

export interface FinishSsoTestResponse__Output {
}
