# docs/operating/kubernetes.md

# Required: image name and tag. Build it from deploy/container/Containerfile; there is no public image.
image: ""
# Credentials for a private registry: [{name: registry}].
imagePullSecrets: []

# The first three nodes are the seeds. Run `bv admin join` after scaling up, and `bv admin remove` before scaling down.
nodes: 3

# Updates apply only to pods with this ordinal or higher. Use nodes - 1 for a canary.
partition: 0

cluster:
  # Cannot change after the first start.
  shards: 16
  # Choose replicas for a new release, so that further nodes add capacity. Empty keeps every shard on every node, and
  # works with images up to 0.3.0. See docs/operating/placement.md.
  copies: ""
  # Name of the secret that contains ca.crt, and POD.crt and POD.key for each pod.
  secret: bitvelocity-cluster
  # The Kubernetes cluster's DNS domain, used in node addresses.
  domain: cluster.local
  # Listen on the pod's IP address, so that a start does not depend on DNS. Must be false for images up to 0.2.0.
  bindPodIP: true

auth:
  # jwt or dev. Mode dev trusts every caller.
  mode: jwt
  # Required for jwt: the public URL, served by an ingress that terminates TLS.
  url: ""
  # For jwt: name of the secret that contains access.keys, created by `bv access init`.
  secret: bitvelocity-access

payments:
  # Lets a new installation in mode jwt start without a payment provider. Orders are then paid without any money.
  allowMock: false

storage:
  # Applies to the first install. To grow volumes, see docs/operating/kubernetes.md.
  size: 20Gi
  # Empty selects the default storage class.
  class: ""

# The memory is the default entity budget of 1 GiB, 512 MiB of buffers, and 512 MiB for connections and requests.
# See docs/operating/memory.md.
resources:
  requests: {cpu: "1", memory: 2Gi}

# Pod anti-affinity: true requires separate hosts, and false only prefers them.
apart: true
# Prefer a different availability zone for each pod.
spreadZones: false

# An Ingress for the host of auth.url. It needs auth mode jwt.
ingress:
  enabled: false
  # Empty selects the default ingress class.
  className: ""
  annotations: {}
  # Name of the secret with the host's certificate. Leave it empty if an annotation names the certificate.
  tlsSecret: ""

# Continuous backups lose at most a minute if all volumes fail. See docs/operating/backup-continuous.md.
backup:
  # s3://BUCKET/PREFIX with its endpoint and credentials in env, or a shared directory in extraVolumeMounts.
  url: ""

# Starts a new release from a backup. Clear it once the pods are ready.
restore:
  # s3://BUCKET/PREFIX/latest, or a directory in extraVolumeMounts.
  from: ""
  # Further arguments of `bv admin restore`: [--until, "2026-11-21T08:00:00Z"].
  options: []

# Additional environment variables. Any config key can be set this way: {name: BV_LOG_LEVEL, value: debug}.
# Values are strings: quote numbers and booleans, or use --set-string.
env: []

# Additional volumes and their mounts in the node's container, for files such as the web push key or policies.
extraVolumes: []
extraVolumeMounts: []
