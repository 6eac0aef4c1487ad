# A root configuration to copy and adapt (docs/operating/opentofu.md).

terraform {
  required_providers {
    helm = {
      source  = "hashicorp/helm"
      version = "~> 3.1"
    }
  }
}

variable "kubeconfig" {
  description = "Path of a kubeconfig file. Its current context is used."
  type        = string
}

variable "namespace" {
  type    = string
  default = "shop"
}

variable "image" {
  type = string
}

variable "url" {
  type = string
}

variable "platform" {
  description = "From one of the .tfvars files in this directory."
  type        = any
}

provider "helm" {
  kubernetes = {
    config_path = var.kubeconfig
  }
}

module "bitvelocity" {
  source = "../cluster"

  namespace = var.namespace
  image     = var.image
  url       = var.url
  platform  = var.platform

  # Orders are paid without any money. For production, configure a payment provider in env and secret_env instead.
  chart_values = { payments = { allowMock = true } }
}

output "pods" {
  value = module.bitvelocity.pods
}
