apiVersion: v2
name: gofka
description: A cluster of Gofka, a Kafka-compatible log.
type: application
version: 0.1.0
appVersion: "0.1.0"
kubeVersion: ">=1.28.0-0"
