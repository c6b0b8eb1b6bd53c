# A cluster of three nodes with TLS and sign-in. Needs an image (Containerfile) and a secret mq-security with what 'mq secure'
# writes; docs/how-to/run-a-cluster.md says how to make both. Where the cluster's domain is not cluster.local, or the
# namespace not default, the names below and in the certificate change.
---
# Where clients find a node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: mq
  labels:
    app.kubernetes.io/name: mq
spec:
  selector:
    app.kubernetes.io/name: mq
  ports:
    - name: grpc
      port: 50051
    - name: https
      port: 8080
---
# Where the nodes find each other: before they are ready, since they are not ready without each other.
apiVersion: v1
kind: Service
metadata:
  name: mq-headless
  labels:
    app.kubernetes.io/name: mq
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: mq
  ports:
    - name: cluster
      port: 7800
    - name: log
      port: 7801
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mq
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: mq
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mq
  labels:
    app.kubernetes.io/name: mq
spec:
  serviceName: mq-headless
  # As many as --cluster-size when the cluster is formed; more may come afterwards.
  replicas: 3
  # One after the other, the first would wait for the second for ever. Updates still go one after the other.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: mq
  template:
    metadata:
      labels:
        app.kubernetes.io/name: mq
    spec:
      # A node hands over what it leads before it goes.
      terminationGracePeriodSeconds: 30
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: mq
      containers:
        - name: mq
          image: registry.example/mq:0.4.0
          workingDir: /tmp
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
            - name: MQ_ACCESS_SIGN_IN
              value: required
            - name: MQ_TLS_CERTIFICATE
              value: /etc/mq/security/server.pem
            - name: MQ_TLS_CLIENT_AUTHORITY
              value: /etc/mq/security/ca.pem
            - name: MQ_CLUSTER_TLS_KEYSTORE
              value: /etc/mq/security/node.pem
            - name: MQ_CLUSTER_TLS_TRUSTSTORE
              value: /etc/mq/security/nodes-ca.pem
            - name: MQ_ACCESS_FIRST_ADMINISTRATOR_FILE
              value: /etc/mq/security/first-administrator.properties
          args:
            - --node-id=$(POD_NAME)
            - --data-dir=/var/lib/mq/data
            - --addr=0.0.0.0:50051
            - --http-addr=0.0.0.0:8080
            - --cluster-addr=$(POD_NAME).mq-headless.$(POD_NAMESPACE).svc.cluster.local:7800
            - --cluster-seeds=dns:mq-headless.$(POD_NAMESPACE).svc.cluster.local:7800
            - --cluster-size=3
          ports:
            - name: grpc
              containerPort: 50051
            - name: https
              containerPort: 8080
            - name: cluster
              containerPort: 7800
            - name: log
              containerPort: 7801
          # A start takes a minute where there is little CPU.
          startupProbe:
            httpGet:
              path: /health/live
              port: https
              scheme: HTTPS
            periodSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet:
              path: /health/live
              port: https
              scheme: HTTPS
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet:
              path: /health/ready
              port: https
              scheme: HTTPS
            periodSeconds: 5
            timeoutSeconds: 3
          # The heap is a third of the memory limit. Raise both figures for more topics, consumers or queued messages.
          resources:
            requests:
              cpu: 500m
              memory: 768Mi
            limits:
              memory: 768Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: data
              mountPath: /var/lib/mq
            - name: security
              mountPath: /etc/mq/security
              readOnly: true
            # The application server unpacks itself here.
            - name: tmp
              mountPath: /tmp
      volumes:
        - name: security
          secret:
            secretName: mq-security
            defaultMode: 0440
        - name: tmp
          emptyDir: {}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 20Gi
