#pragma once

#include <cstdint>
#include <cstdlib>
#include <string>

namespace bv::test {

/// How many seeds a test tries. The sanitizer groups choose fewer with `BV_SEED_COUNT`.
inline std::uint64_t seed_count(std::uint64_t usual) {
  const char* const chosen = std::getenv("BV_SEED_COUNT");
  return chosen ? std::stoull(chosen) : usual;
}

}  // namespace bv::test
