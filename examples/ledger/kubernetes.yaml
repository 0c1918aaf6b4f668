# Six nodes of the ledger in three zones. See README.md.
apiVersion: v1
kind: Service
metadata:
  name: ledger
spec:
  clusterIP: None
  # Nodes become ready only after they have found each other.
  publishNotReadyAddresses: true
  selector: { app: ledger }
  ports:
    - { name: nodes, port: 7501 }
    - { name: admin, port: 9001 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: ledger
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: ledger }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: ledger
spec:
  serviceName: ledger
  replicas: 6
  # The cluster is founded only when the first three pods run.
  podManagementPolicy: Parallel
  # A rolling update ignores the disruption budget. Replace the pods with examples/kubernetes/roll.
  updateStrategy: { type: OnDelete, rollingUpdate: null } # The null removes the default of an existing StatefulSet.
  selector:
    matchLabels: { app: ledger }
  template:
    metadata:
      labels: { app: ledger }
    spec:
      terminationGracePeriodSeconds: 30 # above 15 s for the close
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          minDomains: 3
          nodeTaintsPolicy: Honor
          whenUnsatisfiable: DoNotSchedule
          labelSelector:
            matchLabels: { app: ledger }
      containers:
        - name: node
          image: registry.example.com/ledger:1
          args:
            - server
            - --address=$(POD).ledger.$(NAMESPACE).svc:7501
            - --zone=$(ZONE)
            - --join=ledger-0.ledger.$(NAMESPACE).svc:7501,ledger-1.ledger.$(NAMESPACE).svc:7501,ledger-2.ledger.$(NAMESPACE).svc:7501
            - --tls=/etc/ledger
            - --data=/data/node
            - --admin-port=0.0.0.0:9001
            - --admin-token-file=/etc/ledger/admin-token
            - --admin-read-token-file=/etc/ledger/read-token
            - --admin-tls
            - --admin-host-names=ledger,ledger.$(NAMESPACE),ledger.$(NAMESPACE).svc,ledger.$(NAMESPACE).svc.cluster.local
          env:
            - name: POD
              valueFrom:
                fieldRef: { fieldPath: metadata.name }
            - name: NAMESPACE
              valueFrom:
                fieldRef: { fieldPath: metadata.namespace }
            # Kubernetes 1.35 and later copy this label from the machine to the pod.
            - name: ZONE
              valueFrom:
                fieldRef: { fieldPath: "metadata.labels['topology.kubernetes.io/zone']" }
          ports:
            - { name: nodes, containerPort: 7501 }
            - { name: admin, containerPort: 9001 }
          startupProbe:
            httpGet: { path: /health/live, port: admin, scheme: HTTPS }
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /health/live, port: admin, scheme: HTTPS }
          readinessProbe:
            httpGet: { path: /health/ready, port: admin, scheme: HTTPS }
            periodSeconds: 5
          resources:
            requests: { cpu: 500m, memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tmp, mountPath: /tmp } # Native libraries are unpacked here.
            - { name: tls, mountPath: /etc/ledger, readOnly: true }
      volumes:
        - { name: tmp, emptyDir: {} }
        - name: tls
          # examples/kubernetes/init creates it. The certificate also has the name of the cluster.
          secret: { secretName: ledger-tls, defaultMode: 0440 }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
