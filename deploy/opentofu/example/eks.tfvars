# Amazon EKS with the AWS Load Balancer Controller, and a storage class gp3 for the EBS CSI driver. Not run on AWS.
platform = {
  storage_class = "gp3"
  ingress_class = "alb"
  ingress_annotations = {
    "alb.ingress.kubernetes.io/scheme"           = "internet-facing"
    "alb.ingress.kubernetes.io/target-type"      = "ip"
    "alb.ingress.kubernetes.io/listen-ports"     = "[{\"HTTPS\": 443}]"
    "alb.ingress.kubernetes.io/healthcheck-path" = "/readyz"
  }
  # The controller finds the host's certificate in AWS Certificate Manager.
  tls_secret = ""
  # Replace with the load balancer's subnets.
  trusted_proxies = ["10.0.0.0/20"]
}
