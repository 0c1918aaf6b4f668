# The store that the jobs of reports write to. It stands for the database of a real application.
apiVersion: v1
kind: Service
metadata:
  name: reports-store
spec:
  selector: { app: reports-store }
  ports:
    - { name: http, port: 8080 }
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: reports-store
spec:
  replicas: 1
  selector:
    matchLabels: { app: reports-store }
  template:
    metadata:
      labels: { app: reports-store }
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: store
          image: reports:0.9.0
          command: [java, -cp, /opt/store.jar, io.github.skywalker.examples.reports.StoreServer, 0.0.0.0]
          resources:
            requests: { cpu: 50m, memory: 192Mi }
            limits: { memory: 192Mi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          readinessProbe:
            tcpSocket: { port: 8080 }
            periodSeconds: 2
