#pragma once

#include <cstdint>
#include <memory>
#include <string>

namespace bv::bench {

/// Answers every request on a port of 127.0.0.1 with 204, from a thread of its own. Of webhooks it watches the order.
class quick_receiver {
 public:
  quick_receiver();
  ~quick_receiver();

  [[nodiscard]] std::uint16_t port() const;

  struct seen {
    std::uint64_t requests = 0;
    std::uint64_t out_of_order = 0;  ///< not the next version of their entity
    double last_at = 0;              ///< in wall_seconds()
    std::string first = {};          ///< as it came
  };
  [[nodiscard]] seen so_far() const;

 private:
  struct parts;
  std::unique_ptr<parts> parts_;
};

}  // namespace bv::bench
