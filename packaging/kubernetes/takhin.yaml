---
# Source: takhin/templates/poddisruptionbudget.yaml
# One node at a time, so that a quorum stays.
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: takhin
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
---
# Source: takhin/templates/services.yaml
# Kafka clients bootstrap here: takhin:9092
apiVersion: v1
kind: Service
metadata:
  name: takhin
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
spec:
  selector: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
---
# Source: takhin/templates/services.yaml
# Names of the pods. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: takhin-nodes
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: raft, port: 7000, targetPort: raft}
---
# Source: takhin/templates/statefulset.yaml
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: takhin
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
  annotations: {takhin/initial-voters: "3"}
spec:
  serviceName: takhin-nodes
  replicas: 3
  # The initial voters need each other to become ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
  template:
    metadata:
      labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
    spec:
      # SIGTERM moves leadership to other nodes and closes the logs.
      terminationGracePeriodSeconds: 120
      # A service called takhin-kafka would set variables that look like configuration keys.
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: takhin}
      containers:
        - name: takhin
          image: takhin:0.3.0
          imagePullPolicy: IfNotPresent
          command: [/bin/sh, -c]
          args:
            - |
              # The mounted key is readable by the group, which takhin refuses.
              (umask 077 && cat /etc/takhin/key/cluster.pem >/run/takhin/cluster.pem)
              # A pod that was scaled down and up has the volume of a removed node, and joins again as a new one.
              # A node that is removed while its pod runs does not.
              removed=$TAKHIN_NODE_DATA_DIR/removed.json
              if [ -e "$removed" ] && { [ ! -e /run/takhin/started ] || grep -q '"returned":true' "$removed"; }; then
                takhin node reset --data-dir "$TAKHIN_NODE_DATA_DIR" --yes || exit
              fi
              touch /run/takhin/started
              exec takhin serve
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_ADDRESS
              value: $(POD_NAME).takhin-nodes.default.svc
            - name: TAKHIN_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: TAKHIN_NODE_DATA_DIR
              value: /var/lib/takhin/data
            - name: TAKHIN_KAFKA_LISTEN
              value: 0.0.0.0:9092
            - name: TAKHIN_KAFKA_ADVERTISED
              value: $(POD_ADDRESS):9092
            - name: TAKHIN_RAFT_ENABLED
              value: "true"
            - name: TAKHIN_RAFT_LISTEN
              value: 0.0.0.0:7000
            - name: TAKHIN_RAFT_ADVERTISED
              value: $(POD_ADDRESS):7000
            - name: TAKHIN_RAFT_INITIAL_VOTERS
              value: 0@takhin-0.takhin-nodes.default.svc:7000,1@takhin-1.takhin-nodes.default.svc:7000,2@takhin-2.takhin-nodes.default.svc:7000
            - name: TAKHIN_RAFT_AWAIT_INIT
              value: "true"
            - name: TAKHIN_SECURITY_CLUSTER_KEY_FILE
              value: /run/takhin/cluster.pem
            # kubectl exec takhin-0 -- takhin node list
            - name: TAKHIN_ADMIN_SOCKET
              value: /run/takhin/admin.sock
            - name: TAKHIN_PROBES_LISTEN
              value: 0.0.0.0:7080
            # Prometheus reads http://POD:7080/metrics. Other pods can do so, too, and see names of topics.
            - name: TAKHIN_PROBES_METRICS
              value: "true"
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: raft, containerPort: 7000}
            - {name: probes, containerPort: 7080}
          livenessProbe:
            httpGet: {path: /livez, port: probes}
            initialDelaySeconds: 10
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: probes}
            periodSeconds: 5
            timeoutSeconds: 5
          resources: {"limits":{"memory":"2Gi"},"requests":{"cpu":"1","memory":"2Gi"}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/takhin}
            - {name: run, mountPath: /run/takhin}
            - {name: tmp, mountPath: /tmp}
            - {name: key, mountPath: /etc/takhin/key, readOnly: true}
      volumes:
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
        - name: key
          secret: {secretName: takhin-cluster-key, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 100Gi}
