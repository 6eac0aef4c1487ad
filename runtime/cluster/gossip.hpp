#pragma once

#include <functional>

#include "base/bytes.hpp"

namespace bv::runtime {

/// What a node tells all others, and nothing depends on: it is neither stored nor sent again. Threads: any.
class gossip {
 public:
  virtual ~gossip() = default;
  virtual void spread(bytes_view news) = 0;
  /// Before the node starts. `heard` is called on the links' thread and must not block.
  virtual void listen(std::function<void(bytes_view)> heard) = 0;
};

}  // namespace bv::runtime
