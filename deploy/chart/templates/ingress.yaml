{{- $name := include "ggen-market.name" . }}
{{- with .Values.gateway.ingress }}
{{- if and $.Values.gateway.enabled .host }}
{{- if not $.Values.gateway.trustedProxies }}
{{- fail "gateway.trustedProxies is missing: behind an Ingress, nodes accept tokens only from proxies that they know. Set it to the network of the controller's pods, such as 10.244.0.0/16" }}
{{- end }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ $name }}
  labels:
    {{- include "ggen-market.labels" $ | nindent 4 }}
  {{- /* ingress-nginx would refuse bodies above 1 MiB, and keep each layer of an image on its disk. Other controllers ignore these. */}}
  {{- $annotations := dict }}
  {{- range $key, $value := dict "proxy-body-size" "0" "proxy-request-buffering" "off" "proxy-read-timeout" "600" "proxy-send-timeout" "600" }}
  {{- $_ := set $annotations (print "nginx.ingress.kubernetes.io/" $key) $value }}
  {{- end }}
  annotations:
    {{- toYaml (mergeOverwrite $annotations (.annotations | default dict)) | nindent 4 }}
spec:
  {{- with .class }}
  ingressClassName: {{ . }}
  {{- end }}
  {{- with .tlsSecret }}
  tls:
    - hosts: [{{ $.Values.gateway.ingress.host | quote }}]
      secretName: {{ . }}
  {{- end }}
  rules:
    - host: {{ .host | quote }}
      http:
        paths:
          - path: /
            pathType: Prefix
            backend:
              service:
                name: {{ $name }}-gateway
                port:
                  name: gateway
{{- end }}
{{- end }}
