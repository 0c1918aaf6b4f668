# Instances with fixed names and disks. api/docs/orchestrators.md explains the settings.
apiVersion: v1
kind: Service
metadata:
  name: reports-peers
spec:
  clusterIP: None
  publishNotReadyAddresses: true # The instances must find each other before they are ready.
  selector: { app: reports }
  ports:
    - { name: peers, port: 7001 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: reports
spec:
  replicas: 3
  serviceName: reports-peers
  podManagementPolicy: Parallel # The first start needs all three.
  selector:
    matchLabels: { app: reports }
  template:
    metadata:
      labels: { app: reports }
    spec:
      terminationGracePeriodSeconds: 60 # 30 s for jobs, and 15 s for the close
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app: reports }
      containers:
        - name: reports
          image: reports:0.7.0
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - { name: SKYWALKER_JOIN, value: "reports-0.reports-peers:7001,reports-1.reports-peers:7001,reports-2.reports-peers:7001" }
            - { name: SKYWALKER_ADDRESS, value: "$(POD_NAME).reports-peers:7001" } # Other pods cannot resolve the short name.
            - { name: SKYWALKER_DATADIRECTORY, value: /data }
            - { name: SKYWALKER_ADMIN_ADDRESS, value: "0.0.0.0:9001" }
          readinessProbe:
            httpGet: { path: /health/ready, port: 9001 }
            periodSeconds: 2
          livenessProbe:
            httpGet: { path: /health/live, port: 9001 }
            periodSeconds: 10
          startupProbe:
            httpGet: { path: /health/live, port: 9001 }
            periodSeconds: 2
            failureThreshold: 150
          volumeMounts:
            - { name: data, mountPath: /data }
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
