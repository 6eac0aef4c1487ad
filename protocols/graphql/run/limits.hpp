#pragma once

#include <cstddef>
#include <cstdint>

namespace bv::graphql {

/// What one request may ask. The first four are checked before anything runs.
struct limits {
  std::size_t tokens_max = 10'000;
  std::size_t depth_max = 20;     ///< of fields in each other; GraphiQL's introspection has 15
  std::size_t aliases_max = 100;  ///< once fragments are spread
  std::uint64_t cost_max = 25'000;
  std::size_t entities_max = 1'000;
  std::size_t answer_size_bytes_max = std::size_t{8} << 20;
};

}  // namespace bv::graphql
