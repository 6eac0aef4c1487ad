# Google Kubernetes Engine with its built-in ingress controller. Not run on Google Cloud.
platform = {
  storage_class = "premium-rwo"
  # This controller is selected by an annotation, not by an ingress class.
  ingress_class = ""
  ingress_annotations = {
    "kubernetes.io/ingress.class"      = "gce"
    "kubernetes.io/ingress.allow-http" = "false"
  }
  tls_secret = "bitvelocity-tls"
  # Google's proxies. Add the load balancer's own address, which it appends to X-Forwarded-For.
  trusted_proxies = ["130.211.0.0/22", "35.191.0.0/16"]
}
