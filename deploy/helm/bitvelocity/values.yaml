# docs/operating/kubernetes.md

# Required: image name and tag. Build it from deploy/container/Containerfile; there is no public image.
image: ""

# The first three nodes are the seeds. Run `bv admin join` after scaling up, and `bv admin remove` before scaling down.
nodes: 3

# Updates apply only to pods with this ordinal or higher. Use nodes - 1 for a canary.
partition: 0

cluster:
  # Cannot change after the first start.
  shards: 16
  # Name of the secret that contains ca.crt, and POD.crt and POD.key for each pod.
  secret: bitvelocity-cluster
  # The Kubernetes cluster's DNS domain, used in node addresses.
  domain: cluster.local

auth:
  # jwt or dev. Mode dev trusts every caller.
  mode: jwt
  # Required for jwt: the public URL, served by an ingress that terminates TLS.
  url: ""
  # For jwt: name of the secret that contains access.keys, created by `bv access init`.
  secret: bitvelocity-access

storage:
  size: 20Gi
  # Empty selects the default storage class.
  class: ""

resources:
  requests: {cpu: "1", memory: 1Gi}

# Pod anti-affinity: true requires separate hosts, and false only prefers them.
apart: true

# Additional environment variables. Any config key can be set this way: {name: BV_LOG_LEVEL, value: debug}.
env: []
