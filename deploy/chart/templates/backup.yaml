{{- $name := include "ggen-market.name" . }}
{{- with .Values.backup }}
{{- if .enabled }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ $name }}-backup
  labels:
    {{- include "ggen-market.labels" $ | nindent 4 }}
spec:
  schedule: {{ .schedule | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          labels:
            {{- include "ggen-market.selector" $ | nindent 12 }}
            app.kubernetes.io/component: backup
        spec:
          {{- include "ggen-market.pod" $ | nindent 10 }}
          restartPolicy: Never
          containers:
            - name: backup
              {{- include "ggen-market.container" $ | nindent 14 }}
              command: [ggen-market, cluster, backup, /backup, --keep, {{ .keep | quote }}]
              env:
                {{- include "ggen-market.client-env" $ | nindent 16 }}
                {{- with $.Values.access.tokenSecret }}
                - name: GGEN_MARKET_TOKEN
                  valueFrom:
                    secretKeyRef:
                      name: {{ . }}
                      key: token
                {{- end }}
              resources:
                requests: { cpu: 100m, memory: 256Mi }
                limits: { memory: 1Gi }
              volumeMounts:
                - name: backup
                  mountPath: /backup
                {{- include "ggen-market.tmp-mount" list | nindent 16 }}
                {{- if include "ggen-market.encrypts" $ }}
                {{- include "ggen-market.tls-mount" $ | nindent 16 }}
                {{- end }}
          volumes:
            - name: ggen-market-tmp
              emptyDir: {}
            - name: backup
              persistentVolumeClaim:
                claimName: {{ include "ggen-market.backup-claim" $ }}
            {{- if include "ggen-market.encrypts" $ }}
            {{- include "ggen-market.tls-volume" $ | nindent 12 }}
            {{- end }}
{{- if not .claim }}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: {{ include "ggen-market.backup-claim" $ }}
  labels:
    {{- include "ggen-market.labels" $ | nindent 4 }}
  annotations:
    helm.sh/resource-policy: keep
spec:
  accessModes: [{{ .accessMode }}]
  {{- with .class }}
  storageClassName: {{ . }}
  {{- end }}
  resources:
    requests:
      storage: {{ .size }}
{{- end }}
{{- end }}
{{- end }}
