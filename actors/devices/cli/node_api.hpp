#pragma once

#include <bitvelocity/adapter/http_client.hpp>
#include <bitvelocity/command.hpp>
#include <bitvelocity/toolkit/basics.hpp>
#include <boost/json/object.hpp>
#include <chrono>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

namespace bv::tools::devices {

struct api_options {
  std::string url = "http://127.0.0.1:8080";
  std::string token;  ///< if it is empty, `user` is sent, which auth mode dev accepts
  std::string user = "simulator";
  std::string authority;  ///< a PEM file; empty: the system's authorities
  duration retry_for = std::chrono::minutes{5};
};

/// A node's HTTP API, for requests that are safe to repeat.
class node_api {
 public:
  using log_function = std::function<void(std::string_view)>;

  /// Errors: `bad_address`; `insecure_address` if a token would travel unencrypted to another host.
  static result<node_api> open(const api_options& options, chaos::interruption& signals, log_function log);

  /// Returns the response's JSON object. Retries while the node is overloaded, or unreachable after it has responded
  /// once. Errors: the node's, the connection's, `bad_answer`, and `cancelled` after a signal.
  result<boost::json::object> send(const std::string& method, const std::string& target, std::string body = {},
                                   std::string media_type = "application/json");

  /// A GET that returns nothing for 404.
  result<std::optional<boost::json::object>> find(const std::string& target);

 private:
  node_api(api_options options, const http_client::address& server, chaos::interruption& signals, log_function log);

  api_options options_;
  http_client::connection connection_;
  chaos::interruption& signals_;
  log_function log_;
  bool has_responded_ = false, has_been_throttled_ = false;
};

}  // namespace bv::tools::devices
