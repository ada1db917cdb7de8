founders: 3
replicas: 5
image:
  repository: registry.example.org/ggen-market
  tag: 0.3.0
  pullPolicy: Always
  pullSecrets: [registry]
cluster:
  tokenSecret: token
settings: { log.level: warn }
extraEnv:
  - { name: AWS_REGION, value: eu-west-1 }
  - { name: AWS_SECRET_ACCESS_KEY, valueFrom: { secretKeyRef: { name: bucket, key: secret } } }
extraEnvFrom: [{ secretRef: { name: registry-settings } }]
extraVolumes: [{ name: archive, persistentVolumeClaim: { claimName: archive } }]
extraVolumeMounts: [{ name: archive, mountPath: /mnt/archive }]
storage: { size: 100Gi, class: fast }
updateStrategy: OnDelete
spread: zones
nodeSelector: { disk: ssd }
tolerations: [{ key: registry, operator: Exists }]
priorityClassName: system-cluster-critical
podAnnotations: { example.org/team: tools }
tls: { mode: require, secret: certificate }
fixedUser: false
gateway:
  serveWithoutMajority: true
  trustedProxies: 10.244.0.0/16
  ingress:
    host: packages.example.org
    class: traefik
    annotations: { traefik.ingress.kubernetes.io/router.entrypoints: websecure }
    tlsSecret: packages
outbound: { proxySecret: proxy, noProxy: .example.org, caConfigMap: company-ca }
access: { tokenSecret: reader }
backup: { enabled: true, accessMode: ReadWriteMany }
restore: { claim: old-backup, history: 5f0c5f0c5f0c5f0c5f0c5f0c5f0c5f0c }
monitoring: { serviceMonitor: true, alerts: true, labels: { release: prometheus } }
