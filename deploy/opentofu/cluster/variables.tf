variable "name" {
  description = "The release's name. Pods are NAME-0, NAME-1 and so on."
  type        = string
  default     = "bv"
}

variable "namespace" {
  description = "An existing namespace that contains the secrets bitvelocity-cluster and bitvelocity-access."
  type        = string
}

variable "image" {
  description = "Name and tag of an image built from deploy/container/Containerfile."
  type        = string

  validation {
    condition     = var.image != ""
    error_message = "The image must not be empty."
  }
}

variable "url" {
  description = "The public URL. Its host is also the host of the Ingress."
  type        = string

  validation {
    condition     = can(regex("^https://[^/]", var.url))
    error_message = "The url must begin with https://, as in https://shop.example."
  }
}

# No attribute is optional, because OpenTofu would silently drop a misspelled one.
variable "platform" {
  description = "Everything that differs between clouds. The default uses the default storage class and creates no Ingress."
  type = object({
    storage_class       = string       # empty: the default class
    ingress_class       = string       # empty: the default class; null: no Ingress
    ingress_annotations = map(string)  # settings of the ingress controller
    tls_secret          = string       # empty if an annotation names the certificate
    trusted_proxies     = list(string) # networks from which the ingress connects
  })
  default = {
    storage_class       = ""
    ingress_class       = null
    ingress_annotations = {}
    tls_secret          = ""
    trusted_proxies     = []
  }
}

variable "nodes" {
  description = "The number of nodes. Run `bv admin join` after raising it, and `bv admin remove` before lowering it."
  type        = number
  default     = 3

  validation {
    condition     = var.nodes >= 3 && floor(var.nodes) == var.nodes
    error_message = "The number of nodes must be an integer of at least 3."
  }
}

variable "storage_size" {
  description = "The size of each node's volume. To change it later, see docs/operating/kubernetes.md."
  type        = string
  default     = "20Gi"
}

variable "canary" {
  description = "While true, a change of the image or the environment applies only to the last pod."
  type        = bool
  default     = false
}

variable "env" {
  description = "Environment variables of the nodes, which can set any config key. They are stored in the state."
  type        = map(string)
  default     = {}
}

variable "secret_env" {
  description = "Environment variables that are read from Kubernetes secrets. Their values are not stored in the state."
  type        = map(object({ secret = string, key = string }))
  default     = {}
}

variable "chart_values" {
  description = "Other values of the Helm chart. They override those that the module sets."
  type        = any
  default     = {}

  # Helm replaces lists instead of merging them.
  validation {
    condition     = try(!contains(keys(var.chart_values), "env"), false)
    error_message = "The chart_values must be an object without env. Use the inputs env and secret_env."
  }
}

variable "timeout_s" {
  description = "How long an apply waits for all pods to be ready."
  type        = number
  default     = 1800
}
