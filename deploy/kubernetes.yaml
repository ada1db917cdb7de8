# Made from deploy/chart by `make chart WRITE=1`: the defaults, for `kubectl apply --filename`. First make the secret:
#   kubectl create secret generic registry-cluster --from-literal=token="$(openssl rand -hex 16)"
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: registry
  labels:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/version: "0.3.0"
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: ggen-market
      app.kubernetes.io/instance: registry
      app.kubernetes.io/component: node
  policyTypes: [Ingress]
  ingress:
    # Members, and backups.
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: ggen-market
              app.kubernetes.io/instance: registry
      ports:
        - { port: peer }
        - { port: client }
    - ports:
        - { port: client }
        - { port: gateway }
    - from:
        - namespaceSelector:
            matchLabels:
              kubernetes.io/metadata.name: monitoring
      ports:
        - { port: http }
---
# Machines are emptied one after the other, so a majority stays.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: registry
  labels:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/version: "0.3.0"
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: ggen-market
      app.kubernetes.io/instance: registry
      app.kubernetes.io/component: node
---
# Names of single pods, also of those that are not ready: members have to find each other first.
apiVersion: v1
kind: Service
metadata:
  name: registry-peers
  labels:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/version: "0.3.0"
    app.kubernetes.io/component: peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/component: node
  ports:
    - { name: client, port: 7401, targetPort: client }
    - { name: peer, port: 7501, targetPort: peer }
    - { name: http, port: 7601, targetPort: http }
---
apiVersion: v1
kind: Service
metadata:
  name: registry
  labels:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/version: "0.3.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/component: node
  ports:
    - { name: client, port: 7401, targetPort: client }
---
apiVersion: v1
kind: Service
metadata:
  name: registry-gateway
  labels:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/version: "0.3.0"
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/component: node
  ports:
    - name: gateway
      port: 7701
      targetPort: gateway
      appProtocol: http
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: registry
  labels:
    app.kubernetes.io/name: ggen-market
    app.kubernetes.io/instance: registry
    app.kubernetes.io/version: "0.3.0"
spec:
  replicas: 3
  serviceName: registry-peers
  # The first start needs all founders at once.
  podManagementPolicy: Parallel
  updateStrategy:
    type: RollingUpdate
  # Fewer pods does not mean fewer members: people also scale to 0 to stop the registry.
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain
    whenDeleted: Retain
  selector:
    matchLabels:
      app.kubernetes.io/name: ggen-market
      app.kubernetes.io/instance: registry
      app.kubernetes.io/component: node
  template:
    metadata:
      labels:
        app.kubernetes.io/name: ggen-market
        app.kubernetes.io/instance: registry
        app.kubernetes.io/component: node
    spec:
      automountServiceAccountToken: false
      # Variables that name services would look like settings.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      # 5 s until no client is sent here any more, 30 s for transfers (stop.drainMs), 5 s for calls (stop.graceMs), then closing the data folder.
      terminationGracePeriodSeconds: 60
      topologySpreadConstraints:
        - topologyKey: kubernetes.io/hostname
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              app.kubernetes.io/name: ggen-market
              app.kubernetes.io/instance: registry
              app.kubernetes.io/component: node
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: topology.kubernetes.io/zone
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: ggen-market
                    app.kubernetes.io/instance: registry
                    app.kubernetes.io/component: node
      containers:
        - name: node
          image: ggen-market:0.3.0
          imagePullPolicy: IfNotPresent
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: GGEN_MARKET_ENDPOINTS
              value: registry-0.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401,registry-1.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401,registry-2.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: GGEN_MARKET_NODE_ID
              value: $(POD_NAME)
            - name: GGEN_MARKET_ADVERTISE_CLIENT
              value: $(POD_NAME).registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401
            - name: GGEN_MARKET_CLUSTER_TOKEN
              valueFrom:
                secretKeyRef:
                  name: registry-cluster
                  key: token
            - name: GGEN_MARKET_CLUSTER_MEMBERS
              value: registry-0=registry-0.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7501,registry-0.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401;registry-1=registry-1.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7501,registry-1.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401;registry-2=registry-2.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7501,registry-2.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401
            - name: GGEN_MARKET_CLUSTER_JOIN
              value: registry-0.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401,registry-1.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401,registry-2.registry-peers.$(POD_NAMESPACE).svc.cluster.local:7401
            - name: GGEN_MARKET_LISTEN_GATEWAY
              value: 0.0.0.0:7701
          ports:
            - { name: client, containerPort: 7401 }
            - { name: peer, containerPort: 7501 }
            - { name: http, containerPort: 7601 }
            - { name: gateway, containerPort: 7701 }
          # A node that waits for others or fetches what it lacks is alive, but not ready.
          startupProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: { path: /healthz, port: http }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: http }
            periodSeconds: 5
            timeoutSeconds: 3
            failureThreshold: 2
          lifecycle:
            preStop:
              sleep:
                seconds: 5
          resources:
            limits:
              memory: 2Gi
            requests:
              cpu: 500m
              memory: 768Mi
          volumeMounts:
            - name: data
              mountPath: /var/lib/ggen-market
            - name: ggen-market-tmp
              mountPath: /tmp
      volumes:
        - name: ggen-market-tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
