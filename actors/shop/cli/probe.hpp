#pragma once

#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <string>

namespace bv::tools {

struct probe_options {
  std::string url = "http://127.0.0.1:8080";
  std::string user = "bv-probe";  ///< the ID of the cart, and the principal if there is no token
  std::string token, token_file;
  std::string authority;        ///< a PEM file; empty: the system's authorities
  std::string sku;              ///< empty: the first product that a cart accepts
  std::string checkout;         ///< the body of the checkout, as JSON
  double timeout_s = 5;         ///< for each request
  bool prints_metrics = false;  ///< the report is in Prometheus' text format
};

/// `bv probe`: fills a cart over HTTP, dry-runs its checkout, empties it, and prints a report. Returns whether every
/// step passed. An error means that the options are invalid and that nothing was sent.
result<bool> run_probe(const probe_options& options, const client_manner& how);

}  // namespace bv::tools
