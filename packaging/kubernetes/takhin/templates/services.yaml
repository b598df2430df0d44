{{- $name := include "takhin.name" . }}
# Kafka clients bootstrap here: {{ $name }}:9092
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
spec:
  selector: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    {{- if .Values.schemaRegistry }}
    - {name: registry, port: 8081, targetPort: registry}
    {{- end }}
---
# Names of the pods. Nodes must find each other before they are ready.
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-nodes
  labels: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: takhin, app.kubernetes.io/instance: {{ $name }}}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: raft, port: 7000, targetPort: raft}
