apiVersion: v2
name: takhin
description: A replicated log that serves Kafka clients
type: application
version: 0.3.0
appVersion: "0.3.0"
kubeVersion: ">=1.28.0-0"
