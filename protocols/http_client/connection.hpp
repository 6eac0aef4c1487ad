#pragma once

#include <memory>
#include <stop_token>
#include <string>
#include <utility>
#include <vector>

#include "protocols/http_client/client.hpp"

namespace bv::runtime {
class tracer;
}

namespace bv::http_client {

/// The trace that a request belongs to. It becomes `traceparent` and `tracestate`, unless the request has the former.
struct trace_parent {
  std::string traceparent = {};       ///< may end in a tracestate (base/trace_context.hpp); empty: not traced
  runtime::tracer* tracer = nullptr;  ///< records the client span, and must outlive the request; may be null
  std::string tenant = {};
  std::string event_id = {};  ///< of the event that the request delivers, if any
};

struct request {
  std::string method, target;  ///< "POST", a path with its query, already escaped
  std::vector<std::pair<std::string, std::string>> headers = {};
  std::string json = {};                        ///< the body; empty: none
  std::string media_type = "application/json";  ///< if it is something else after all; empty: `headers` has it
  std::chrono::milliseconds within{};           ///< if not 0, it replaces both time limits of the options
  trace_parent trace = {};
};

/// The value of the Host header in requests to that server.
std::string host_field_of(const address& of);

/// Requests one after the other over one connection. It is made when it is
/// first needed, and anew after it broke. No request is ever sent twice: whether
/// one that failed was acted on, is for the caller to know. One thread at a time.
class connection {
 public:
  explicit connection(address to, options how = {});
  ~connection();
  connection(connection&&) noexcept;

  /// Blocks. Errors: as get()'s; after `connect_failed` and `tls_failed` surely nothing happened.
  /// With `on_line`: as post_for_lines().
  result<answer> ask(const request& what, const std::function<void(std::string_view)>& on_line = {});
  /// As ask(), but fails with `cancelled` soon after a stop is requested.
  result<answer> ask_unless_stopped(const request& what, const std::stop_token& stop);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::http_client
