{{- $name := include "takhin.name" . }}
{{- $nodes := printf "%s-nodes" $name }}
{{- $count := int .Values.initialVoters }}
{{- if lt (int .Values.replicas) $count }}
{{- fail (printf "replicas is %v, but the cluster would wait for %d initial voters: also set initialVoters=%v" .Values.replicas $count .Values.replicas) }}
{{- end }}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name | dig "metadata" "annotations" "takhin/initial-voters" $count | int }}
{{- if gt $count $installed }}
{{- fail (printf "the new pods could form a second cluster: keep initialVoters=%d" $installed) }}
{{- end }}
{{- range (.Values.apply.state).users }}
{{- if and .passwordFile (not $.Values.apply.passwordsSecret) }}
{{- fail (printf "the passwordFile of user %s needs apply.passwordsSecret" .name) }}
{{- end }}
{{- end }}
{{- $voters := list }}
{{- range until $count }}
{{- $voters = append $voters (printf "%d@%s-%d.%s.%s.svc:7000" . $name . $nodes $.Release.Namespace) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
  annotations: {takhin/initial-voters: "{{ $count }}"}
spec:
  serviceName: {{ $nodes }}
  replicas: {{ .Values.replicas }}
  # The initial voters need each other to become ready.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
  template:
    metadata:
      labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
      {{- with .Values.podAnnotations }}
      annotations: {{ toJson . }}
      {{- end }}
    spec:
      {{- range $key := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" "priorityClassName" "serviceAccountName" }}
      {{- with get $.Values $key }}
      {{ $key }}: {{ toJson . }}
      {{- end }}
      {{- end }}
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
            matchLabels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
      containers:
        - name: takhin
          image: {{ .Values.image }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command: [/bin/sh, -c]
          args:
            - |
              {{- if .Values.clusterKeySecret }}
              # The mounted key is readable by the group, which takhin refuses.
              (umask 077 && cat /etc/takhin/key/cluster.pem >/run/takhin/cluster.pem)
              {{- else }}
              # Without a key, nodes that are not initial voters wait to be added.
              [ "$TAKHIN_NODE_ID" -lt {{ .Values.initialVoters }} ] || export TAKHIN_RAFT_INITIAL_VOTERS=
              {{- end }}
              # A pod that was scaled down and up has the volume of a removed node, and joins again as a new one.
              # A node that is removed while its pod runs does not.
              removed=$TAKHIN_NODE_DATA_DIR/removed.json
              if [ -e "$removed" ] && { [ ! -e /run/takhin/started ] || grep -q '"returned":true' "$removed"; }; then
                takhin node reset --data-dir "$TAKHIN_NODE_DATA_DIR" --yes || exit
              fi
              {{- with .Values.external.addresses }}
              set -- {{ range . }}{{ squote . }} {{ end }}&& shift "$TAKHIN_NODE_ID"
              export TAKHIN_KAFKA_LISTENERS_EXTERNAL_ADVERTISED="${1:?external.addresses has none for this node}"
              {{- end }}
              touch /run/takhin/started
              exec takhin serve
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_ADDRESS
              value: $(POD_NAME).{{ $nodes }}.{{ .Release.Namespace }}.svc
            - name: TAKHIN_NODE_ID
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            - name: TAKHIN_NODE_DATA_DIR
              value: /var/lib/takhin/data
            - name: TAKHIN_KAFKA_LISTEN
              value: 0.0.0.0:9092
            - name: TAKHIN_KAFKA_ADVERTISED
              value: $(POD_ADDRESS):9092
            {{- if .Values.external.addresses }}
            - name: TAKHIN_KAFKA_LISTENERS_EXTERNAL_LISTEN
              value: 0.0.0.0:9094
            - name: TAKHIN_KAFKA_LISTENERS_EXTERNAL_PROTOCOL
              value: {{ .Values.external.protocol | quote }}
            # Pods often can't reach the external address of their own service.
            - name: TAKHIN_PROBES_ADVERTISED
              value: "false"
            {{- end }}
            {{- if .Values.schemaRegistry }}
            - name: TAKHIN_SCHEMA_REGISTRY_LISTEN
              value: 0.0.0.0:8081
            {{- end }}
            - name: TAKHIN_RAFT_ENABLED
              value: "true"
            - name: TAKHIN_RAFT_LISTEN
              value: 0.0.0.0:7000
            - name: TAKHIN_RAFT_ADVERTISED
              value: $(POD_ADDRESS):7000
            - name: TAKHIN_RAFT_INITIAL_VOTERS
              value: {{ join "," $voters }}
            - name: TAKHIN_RAFT_AWAIT_INIT
              value: {{ .Values.awaitInit | quote }}
            {{- if .Values.clusterKeySecret }}
            - name: TAKHIN_SECURITY_CLUSTER_KEY_FILE
              value: /run/takhin/cluster.pem
            {{- else }}
            - name: TAKHIN_SECURITY_INSECURE
              value: "true"
            {{- end }}
            # kubectl exec {{ $name }}-0 -- takhin node list
            - name: TAKHIN_ADMIN_SOCKET
              value: /run/takhin/admin.sock
            - name: TAKHIN_PROBES_LISTEN
              value: 0.0.0.0:7080
            # Prometheus reads http://POD:7080/metrics. Other pods can do so, too, and see names of topics.
            - name: TAKHIN_PROBES_METRICS
              value: "true"
            {{- range $variable, $value := .Values.env }}
            - name: {{ $variable }}
              value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
            {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            {{- if .Values.external.addresses }}
            - {name: external, containerPort: 9094}
            {{- end }}
            {{- if .Values.schemaRegistry }}
            - {name: registry, containerPort: 8081}
            {{- end }}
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
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/takhin}
            - {name: run, mountPath: /run/takhin}
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.clusterKeySecret }}
            - {name: key, mountPath: /etc/takhin/key, readOnly: true}
            {{- end }}
        {{- if .Values.apply.state }}
        # Uses the node's socket, so that it needs no login.
        - name: apply
          image: {{ .Values.image }}
          imagePullPolicy: {{ .Values.imagePullPolicy }}
          command: [/bin/sh, -c]
          args:
            - |
              trap exit TERM
              umask 077
              applied=
              while true; do
                wanted=$(cksum /etc/takhin/state/*)
                if [ "$POD_INDEX" = 0 ] && [ "$wanted" != "$applied" ]; then
                  # The mounted passwords are readable by the group, which takhin refuses.
                  rm -f /run/state/* && cp /etc/takhin/state/* /run/state && takhin apply -f /run/state/state.json --timeout 5m && applied=$wanted
                fi
                sleep 10 & wait
              done
          env:
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
          resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 256Mi}}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: run, mountPath: /run/takhin}
            - {name: tmp, mountPath: /tmp}
            - {name: state, mountPath: /etc/takhin/state, readOnly: true}
            - {name: state-copy, mountPath: /run/state}
        {{- end }}
      volumes:
        {{- if .Values.apply.state }}
        - name: state
          projected:
            defaultMode: 0440
            sources:
              - configMap: {name: {{ $name }}-state}
              {{- with .Values.apply.passwordsSecret }}
              # A missing secret must not keep the node from starting.
              - secret: {name: {{ . }}, optional: true}
              {{- end }}
        - name: state-copy
          emptyDir: {medium: Memory, sizeLimit: 8Mi}
        {{- end }}
        - name: run
          emptyDir: {medium: Memory, sizeLimit: 1Mi}
        - name: tmp
          emptyDir: {}
        {{- if .Values.clusterKeySecret }}
        - name: key
          secret: {secretName: {{ .Values.clusterKeySecret }}, defaultMode: 0440}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- if .Values.storage.className }}
        storageClassName: {{ .Values.storage.className }}
        {{- end }}
        resources:
          requests: {storage: {{ .Values.storage.size }}}
