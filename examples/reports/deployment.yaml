# Instances with a new address and an empty disk at each start. api/docs/orchestrators.md explains the settings.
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
kind: Deployment
metadata:
  name: reports
spec:
  replicas: 3
  strategy:
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  selector:
    matchLabels: { app: reports }
  template:
    metadata:
      labels: { app: reports }
    spec:
      terminationGracePeriodSeconds: 75 # 30 s for jobs, 15 s for the drain, and 15 s for the close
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
            - { name: SKYWALKER_JOIN, value: "reports-peers:7001" }
            - { name: SKYWALKER_EPHEMERAL, value: "true" }
            # These two override the application.properties of the example, which is for one computer.
            - { name: SKYWALKER_ADDRESS, value: "" }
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
      volumes:
        - { name: data, emptyDir: {} }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: reports
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: reports }
