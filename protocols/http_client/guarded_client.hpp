#pragma once

#include <functional>
#include <memory>

#include "protocols/http_client/connection.hpp"
#include "protocols/http_client/guard.hpp"

namespace bv::http_client {

/// Requests to URLs that users have given: only to checked_addresses(), with the name in SNI and Host. It follows no redirect
/// and reads at most 64 KiB of a body: an answer with more comes without one. Connections are used again for a few seconds;
/// if the other end has closed one meanwhile, the request is sent once more on a new one. Threads: any; it has none of its own
/// until the first request.
class guarded_client {
 public:
  /// `within`: of one request, from connecting to the last byte.
  explicit guarded_client(outbound_settings chosen, std::chrono::milliseconds within = std::chrono::seconds{15},
                          resolver resolve = system_resolver);
  /// What is under way ends with `cancelled`. Not from a handler.
  ~guarded_client();

  /// The request's target is the URL's. `done` is called once, on the client's thread, and must not block. How many are under
  /// way, the caller bounds. Errors: as checked_addresses()'s and get()'s; `too_many_requests` if too many names wait.
  void send(url to, request what, std::function<void(result<answer>)> done);

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::http_client
