{{/* What pods of nodes and of backups have in common. */}}
{{- define "ggen-market.pod" -}}
automountServiceAccountToken: false
# Variables that name services would look like settings.
enableServiceLinks: false
{{- with .Values.image.pullSecrets }}
imagePullSecrets:
  {{- range . }}
  - name: {{ . }}
  {{- end }}
{{- end }}
{{- with .Values.nodeSelector }}
nodeSelector:
  {{- toYaml . | nindent 2 }}
{{- end }}
{{- with .Values.tolerations }}
tolerations:
  {{- toYaml . | nindent 2 }}
{{- end }}
securityContext:
  runAsNonRoot: true
  {{- /* OpenShift gives each namespace users of its own, and refuses others. */}}
  {{- $isOpenShift := .Capabilities.APIVersions.Has "security.openshift.io/v1" }}
  {{- /* `helm upgrade --reuse-values` leaves out values that the earlier chart did not have. */}}
  {{- $fixedUser := toString .Values.fixedUser }}
  {{- if or (eq $fixedUser "true") (and (ne $fixedUser "false") (not $isOpenShift)) }}
  runAsUser: 10001
  runAsGroup: 10001
  fsGroup: 10001
  {{- end }}
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile:
    type: RuntimeDefault
{{- end -}}

{{- define "ggen-market.container" -}}
image: {{ include "ggen-market.image" . }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]
{{- end -}}

{{/* So that `ggen-market` finds the cluster in every container. */}}
{{- define "ggen-market.client-env" -}}
- name: POD_NAMESPACE
  valueFrom:
    fieldRef:
      fieldPath: metadata.namespace
- name: GGEN_MARKET_ENDPOINTS
  value: {{ include "ggen-market.endpoints" . }}
{{- if include "ggen-market.encrypts" . }}
- name: GGEN_MARKET_CA
  value: /etc/ggen-market/tls/ca.crt
{{- end }}
{{- end -}}

{{- define "ggen-market.node-env" -}}
{{ include "ggen-market.client-env" . }}
- name: POD_NAME
  valueFrom:
    fieldRef:
      fieldPath: metadata.name
- name: GGEN_MARKET_NODE_ID
  value: $(POD_NAME)
- name: GGEN_MARKET_ADVERTISE_CLIENT
  value: {{ include "ggen-market.host" (dict "root" . "pod" "$(POD_NAME)") }}:7401
- name: GGEN_MARKET_CLUSTER_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ include "ggen-market.token-secret" . }}
      key: token
- name: GGEN_MARKET_CLUSTER_MEMBERS
  value: {{ include "ggen-market.members" . }}
- name: GGEN_MARKET_CLUSTER_JOIN
  value: {{ include "ggen-market.endpoints" . }}
{{- with .Values.access.tokenSecret }}
- name: GGEN_MARKET_CLUSTER_JOIN_TOKEN
  valueFrom:
    secretKeyRef:
      name: {{ . }}
      key: token
{{- end }}
{{- if include "ggen-market.encrypts" . }}
- name: GGEN_MARKET_TLS_MODE
  value: {{ .Values.tls.mode }}
- name: GGEN_MARKET_TLS_CERTIFICATE
  value: /etc/ggen-market/tls/tls.crt
- name: GGEN_MARKET_TLS_KEY
  value: /etc/ggen-market/tls/tls.key
- name: GGEN_MARKET_TLS_CA
  value: /etc/ggen-market/tls/ca.crt
{{- end }}
{{- if .Values.gateway.enabled }}
- name: GGEN_MARKET_LISTEN_GATEWAY
  value: 0.0.0.0:7701
{{- with include "ggen-market.public-url" . }}
- name: GGEN_MARKET_GATEWAY_PUBLIC_URL
  value: {{ . }}
{{- end }}
{{- with .Values.gateway.trustedProxies }}
- name: GGEN_MARKET_GATEWAY_TRUSTED_PROXIES
  value: {{ . | quote }}
{{- end }}
{{- end }}
{{- /* raft.tickMs is GGEN_MARKET_RAFT_TICK_MS. */}}
{{- range $key, $value := .Values.settings }}
- name: GGEN_MARKET_{{ regexReplaceAll "([A-Z])" $key "_${1}" | replace "." "_" | upper }}
  value: {{ kindIs "string" $value | ternary $value (toJson $value) | quote }}
{{- end }}
{{- end -}}

{{/* Says which value is wrong before anything is changed. */}}
{{- define "ggen-market.check-volumes" -}}
{{- $names := list }}
{{- range .Values.extraVolumes }}
{{- if has .name (list "data" "tls" "backup" "outbound-ca" "ggen-market-tmp") }}
{{- fail (printf "extraVolumes has the name %s, which the chart uses itself. Choose another one" .name) }}
{{- end }}
{{- $names = append $names .name }}
{{- end }}
{{- range .Values.extraVolumeMounts }}
{{- if not (has .name (append $names "data")) }}
{{- fail (printf "extraVolumeMounts names the volume %s. Add it to extraVolumes" .name) }}
{{- end }}
{{- end }}
{{- end -}}

{{/* In capitals only: gRPC reads the lower-case names, and would send calls between pods through the proxy. */}}
{{- define "ggen-market.proxy-env" -}}
{{- range list "HTTPS_PROXY" "HTTP_PROXY" -}}
- name: {{ . }}
  valueFrom:
    secretKeyRef:
      name: {{ $.Values.outbound.proxySecret }}
      key: url
{{ end -}}
- name: NO_PROXY
  value: {{ list ".svc" (printf ".%s" .Values.cluster.domain) .Values.outbound.noProxy | compact | join "," | quote }}
{{- end -}}

{{/* The root is read-only, and large uploads wait in a file. A volume of the user at /tmp takes the place of this one. */}}
{{- define "ggen-market.tmp-mount" -}}
{{- $isOwn := false }}
{{- range . }}
{{- $isOwn = or $isOwn (eq (clean .mountPath) "/tmp") }}
{{- end }}
{{- if not $isOwn -}}
- name: ggen-market-tmp
  mountPath: /tmp
{{- end }}
{{- end -}}

{{- define "ggen-market.tls-volume" -}}
- name: tls
  secret:
    secretName: {{ .Values.tls.secret | default (printf "%s-tls" (include "ggen-market.name" .)) }}
    # 0440, so that the group of the node can read it.
    defaultMode: 288
{{- end -}}

{{- define "ggen-market.tls-mount" -}}
- name: tls
  mountPath: /etc/ggen-market/tls
  readOnly: true
{{- end -}}
