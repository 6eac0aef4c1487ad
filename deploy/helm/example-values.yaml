# example.yaml is rendered from these values:
#   helm template bv deploy/helm/bitvelocity --namespace shop --values deploy/helm/example-values.yaml >deploy/helm/example.yaml
image: registry.example/bitvelocity:0.1.0
auth:
  url: https://shop.example
