# example.yaml is rendered from these values:
#   helm template bv deploy/helm/bitvelocity --namespace shop --values deploy/helm/example-values.yaml >deploy/helm/example.yaml
# The pods start once `env` configures a payment provider, or payments.allowMock is true.
image: registry.example/bitvelocity:0.4.0
auth:
  url: https://shop.example
