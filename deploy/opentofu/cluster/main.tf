# Installs the Helm chart, which alone defines the Kubernetes objects (docs/operating/opentofu.md).

terraform {
  required_version = ">= 1.6"

  required_providers {
    helm = {
      source  = "hashicorp/helm"
      version = "~> 3.1"
    }
  }
}

locals {
  chart = "${path.module}/../../helm/bitvelocity"

  # The provider does not notice changes to a local chart's files, so their digest is a comment in the values.
  chart_digest = sha256(join("", [for name in sort(fileset(local.chart, "**")) : filesha256("${local.chart}/${name}")]))

  proxy_env = length(var.platform.trusted_proxies) == 0 ? {} : {
    BV_HTTP_TRUSTED_PROXIES = join(",", var.platform.trusted_proxies)
  }

  values = {
    image       = var.image
    nodes       = var.nodes
    partition   = var.canary ? var.nodes - 1 : 0
    spreadZones = true
    auth        = { url = var.url }
    storage     = { size = var.storage_size, class = var.platform.storage_class }
    ingress = {
      enabled     = var.platform.ingress_class != null
      className   = var.platform.ingress_class == null ? "" : var.platform.ingress_class
      annotations = var.platform.ingress_annotations
      tlsSecret   = var.platform.tls_secret
    }
    env = concat(
      [for name, value in merge(local.proxy_env, var.env) : { name = name, value = value }],
      [for name, source in var.secret_env : {
        name      = name
        valueFrom = { secretKeyRef = { name = source.secret, key = source.key } }
      }],
    )
  }
}

resource "helm_release" "cluster" {
  name      = var.name
  namespace = var.namespace
  chart     = local.chart
  values    = ["# chart ${local.chart_digest}\n${yamlencode(local.values)}", yamlencode(var.chart_values)]

  # Checks the values against the chart's schema during the plan.
  lint        = true
  wait        = true
  timeout     = var.timeout_s
  max_history = 10

  # An automatic rollback would start the old version on data written by the new one.
  atomic = false

  lifecycle {
    precondition {
      condition     = length(setintersection(keys(var.env), keys(var.secret_env))) == 0
      error_message = "A variable is in both env and secret_env. Remove it from one of them."
    }
  }
}
