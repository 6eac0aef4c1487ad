apiVersion: v2
name: bitvelocity
description: A cluster of BitVelocity nodes, each with a persistent volume
type: application
version: 0.4.0
kubeVersion: ">=1.23.0-0"
