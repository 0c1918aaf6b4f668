# Pods with fixed names and disks. api/docs/orchestrators.md explains the settings.
apiVersion: v1
kind: Service
metadata:
  name: reports-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The pods must find each other before they are ready.
  selector: { app: reports }
  ports:
    - { name: peers, port: 7001 }
    - { name: admin, port: 9001 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: reports
spec:
  replicas: 3
  serviceName: reports-peers
  podManagementPolicy: Parallel # The first start needs all three.
  updateStrategy:
    type: OnDelete # A rolling update ignores the disruption budget. Replace the pods with examples/kubernetes/roll.
    rollingUpdate: null # Removes the default of an existing StatefulSet.
  selector:
    matchLabels: { app: reports }
  template:
    metadata:
      labels: { app: reports }
    spec:
      terminationGracePeriodSeconds: 75 # above 30 s for jobs, two leases of up to 10 s, and 15 s for the close
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          minDomains: 3 # A pod waits for a third host, instead of sharing one.
          nodeTaintsPolicy: Honor # Hosts that refuse the pods do not count.
          labelSelector:
            matchLabels: { app: reports }
      containers:
        - name: reports
          image: reports:0.9.0
          env:
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - { name: SKYWALKER_JOIN, value: "reports-0.reports-peers:7001,reports-1.reports-peers:7001,reports-2.reports-peers:7001" }
            - { name: SKYWALKER_ADDRESS, value: "$(POD_NAME).reports-peers:7001" } # Other pods cannot resolve the short name.
            - { name: SKYWALKER_DATADIRECTORY, value: /data }
            - { name: SKYWALKER_TLS_FOLDER, value: /etc/reports } # The certificate also has the name of the cluster.
            - { name: SKYWALKER_ADMIN_ADDRESS, value: "0.0.0.0:9001" }
            - { name: SKYWALKER_ADMIN_TOKENFILE, value: /etc/reports/admin-token }
            - { name: SKYWALKER_ADMIN_READTOKENFILE, value: /etc/reports/read-token }
            - { name: SKYWALKER_ADMIN_TLS, value: "true" }
            - name: SKYWALKER_ADMIN_HOSTNAMES
              value: reports-peers,reports-peers.$(POD_NAMESPACE),reports-peers.$(POD_NAMESPACE).svc,reports-peers.$(POD_NAMESPACE).svc.cluster.local
            - { name: JDK_JAVA_OPTIONS, value: "-Dstore=http://reports-store:8080" } # See store.yaml.
          resources:
            requests: { cpu: 250m, memory: 768Mi }
            limits: { memory: 768Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          readinessProbe:
            httpGet: { path: /health/ready, port: 9001, scheme: HTTPS }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /health/live, port: 9001, scheme: HTTPS }
            periodSeconds: 10
          startupProbe:
            httpGet: { path: /health/live, port: 9001, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 150
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp } # Native libraries are unpacked here.
            - { name: tls, mountPath: /etc/reports, readOnly: true }
      volumes:
        - { name: tmp, emptyDir: {} }
        - name: tls
          secret: { secretName: reports-tls, defaultMode: 0440 } # examples/kubernetes/init creates it.
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: reports
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: reports }
