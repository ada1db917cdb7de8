{{- $name := include "ggen-market.name" . }}
{{- $replicas := include "ggen-market.replicas" . | int }}
{{- /* `helm upgrade --reuse-values` from an older chart has no defaults for these. */}}
{{- $strategy := .Values.updateStrategy | default "RollingUpdate" }}
{{- $outbound := .Values.outbound | default dict }}
{{- if eq $strategy "RollingUpdate" }}
{{- include "ggen-market.check-restarts" . }}
{{- end }}
{{- include "ggen-market.check-volumes" . }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels:
    {{- include "ggen-market.labels" . | nindent 4 }}
spec:
  replicas: {{ $replicas }}
  serviceName: {{ $name }}-peers
  # The first start needs all founders at once.
  podManagementPolicy: Parallel
  updateStrategy:
    type: {{ $strategy }}
  # Fewer pods does not mean fewer members: people also scale to 0 to stop the registry.
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  selector:
    matchLabels:
      {{- include "ggen-market.selector" . | nindent 6 }}
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        {{- include "ggen-market.selector" . | nindent 8 }}
        app.kubernetes.io/component: node
      {{- with .Values.podAnnotations }}
      annotations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      {{- include "ggen-market.pod" . | nindent 6 }}
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      # 5 s until no client is sent here any more, 30 s for transfers (stop.drainMs), 5 s for calls (stop.graceMs), then closing the data folder.
      terminationGracePeriodSeconds: 60
      {{- include "ggen-market.spread" . | nindent 6 }}
      {{- with .Values.restore }}
      {{- if .claim }}
      initContainers:
        - name: restore
          {{- include "ggen-market.container" $ | nindent 10 }}
          command: [node, /opt/ggen-market/deploy/restore.mjs, /var/lib/ggen-market, {{ printf "/backup/%s" .folder | quote }}, {{ .history | quote }}]
          env:
            {{- include "ggen-market.node-env" $ | nindent 12 }}
            {{- with $.Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $.Values.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          resources:
            {{- toYaml $.Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/ggen-market
            - name: backup
              mountPath: /backup
              readOnly: true
            {{- include "ggen-market.tmp-mount" $.Values.extraVolumeMounts | nindent 12 }}
            {{- if include "ggen-market.encrypts" $ }}
            {{- include "ggen-market.tls-mount" $ | nindent 12 }}
            {{- end }}
            {{- with $.Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      {{- end }}
      {{- end }}
      containers:
        - name: node
          {{- include "ggen-market.container" . | nindent 10 }}
          env:
            {{- include "ggen-market.node-env" . | nindent 12 }}
            {{- if $outbound.proxySecret }}
            {{- include "ggen-market.proxy-env" . | nindent 12 }}
            {{- end }}
            {{- if $outbound.caConfigMap }}
            - name: NODE_EXTRA_CA_CERTS
              value: /etc/ggen-market/outbound/ca.crt
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with .Values.extraEnvFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            - { name: client, containerPort: 7401 }
            - { name: peer, containerPort: 7501 }
            - { name: http, containerPort: 7601 }
            {{- if .Values.gateway.enabled }}
            - { name: gateway, containerPort: 7701 }
            {{- end }}
          {{- $servesAlone := and .Values.gateway.enabled .Values.gateway.serveWithoutMajority }}
          {{- if $servesAlone }}
          # A rollout must still wait until a node has caught up. So it has started only then, however long that takes.
          startupProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 2
            timeoutSeconds: 3
            failureThreshold: 1000000
          {{- else }}
          # A node that waits for others or fetches what it lacks is alive, but not ready.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 300
          {{- end }}
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            {{- if $servesAlone }}
            httpGet: { path: "/readyz?consistency=stale", port: gateway, scheme: {{ include "ggen-market.encrypts" . | empty | ternary "HTTP" "HTTPS" }} }
            {{- else }}
            httpGet: { path: /readyz, port: http }
            {{- end }}
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            {{- toYaml .Values.resources | nindent 12 }}
          volumeMounts:
            - name: data
              mountPath: /var/lib/ggen-market
            {{- include "ggen-market.tmp-mount" .Values.extraVolumeMounts | nindent 12 }}
            {{- if include "ggen-market.encrypts" . }}
            {{- include "ggen-market.tls-mount" . | nindent 12 }}
            {{- end }}
            {{- if $outbound.caConfigMap }}
            - name: outbound-ca
              mountPath: /etc/ggen-market/outbound
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
      volumes:
        - name: ggen-market-tmp
          emptyDir: {}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
        {{- with $outbound.caConfigMap }}
        - name: outbound-ca
          configMap:
            name: {{ . }}
        {{- end }}
        {{- if include "ggen-market.encrypts" . }}
        {{- include "ggen-market.tls-volume" . | nindent 8 }}
        {{- end }}
        {{- with .Values.restore.claim }}
        - name: backup
          persistentVolumeClaim:
            claimName: {{ . }}
            readOnly: true
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.class }}
        storageClassName: {{ . }}
        {{- end }}
        resources:
          requests:
            storage: {{ include "ggen-market.template-size" . }}
