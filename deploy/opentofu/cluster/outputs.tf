output "service" {
  description = "The HTTP service, for your own ingress or gateway."
  value       = { name = helm_release.cluster.name, namespace = helm_release.cluster.namespace, port = 8080 }
}

output "pods" {
  description = "The pod names, which are also the node IDs."
  value       = [for ordinal in range(var.nodes) : "${var.name}-${ordinal}"]
}
