# Installs deploy/helm/bitvelocity with Argo CD. See docs/operating/argo-cd.md.
# It has no finalizer, so deleting it with kubectl leaves the nodes running.
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata:
  # Also the name of the Helm release, and so of the pods and their certificates: bv-0, bv-1 and bv-2.
  name: bv
  namespace: argocd
spec:
  project: default
  source:
    repoURL: https://git.example/ops/bitvelocity.git
    # A tag, not a branch: a change to the chart can restart every node.
    targetRevision: v0.4.0
    path: deploy/helm/bitvelocity
    helm:
      valuesObject:
        image: registry.example/bitvelocity:0.4.0
        partition: 0
        cluster: {copies: replicas}
        auth: {url: "https://shop.example"}
  destination:
    server: https://kubernetes.default.svc
    namespace: shop
  syncPolicy:
    automated:
      prune: false
      # Self-healing would restart a cluster that an operator has stopped for a restore.
      selfHeal: false
    # The volume claims carry the label by which Argo CD can be set to track its resources, but are not in git.
    syncOptions: [Prune=false, Delete=false]
  ignoreDifferences:
    # The API server adds these fields to the volume claim template.
    - group: apps
      kind: StatefulSet
      jsonPointers:
        - /spec/volumeClaimTemplates/0/apiVersion
        - /spec/volumeClaimTemplates/0/kind
        - /spec/volumeClaimTemplates/0/spec/volumeMode
        - /spec/volumeClaimTemplates/0/status
