# Azure Kubernetes Service with the application routing add-on. Not run on Azure.
platform = {
  storage_class       = "managed-csi-premium"
  ingress_class       = "webapprouting.kubernetes.azure.com"
  ingress_annotations = {}
  tls_secret          = "bitvelocity-tls"
  # Replace with the network of the ingress controller's pods.
  trusted_proxies = ["10.244.0.0/16"]
}
