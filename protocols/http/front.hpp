#pragma once

#include <atomic>
#include <string>
#include <vector>

#include "protocols/edge/door/credentials.hpp"
#include "protocols/http/core/handler.hpp"
#include "protocols/http/core/limits.hpp"
#include "protocols/http/route_table.hpp"

namespace bv::http {

/// What every request goes through before its endpoint sees it: who asks, CORS, the route, the method,
/// Accept, a packed body.
class front final : public handler {
 public:
  /// `allowed_origins`: origins whose pages may read answers; "*" for all.
  front(const route_table& routes, const std::vector<std::string>& allowed_origins, const limits& bounds,
        const edge::credentials& callers);

  void on_request(const request& asked, responder answer) override;
  bool is_probe(const request& asked) const override;
  /// Threads: any.
  void change(const limits& bounds) { body_size_bytes_max_ = bounds.body_size_bytes_max; }

 private:
  result<void> identify(const request& asked, reply_context& into) const;
  [[nodiscard]] std::string allowed_origin(const request& asked) const;
  void describe(const request& asked, const route_table::node& there, const reply& answer) const;
  void serve_unpacked(const endpoint& what, const call& packed) const;

  const route_table& routes_;
  const edge::credentials& callers_;
  std::vector<std::string> allowed_origins_;  ///< as browsers write them
  std::atomic<std::size_t> body_size_bytes_max_;
};

}  // namespace bv::http
