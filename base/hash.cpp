#include "base/hash.hpp"

#include <xxhash.h>
// Replaces the XXH3 functions with ones that use the processor's widest vectors and return the same values.
#if defined(__x86_64__) && __has_include(<xxh_x86dispatch.h>)
#include <xxh_x86dispatch.h>

#include "base/hex.hpp"
#endif

namespace bv {

std::uint64_t hash64(bytes_view data) { return XXH3_64bits(data.data(), data.size()); }

hash128_value hash128(bytes_view data) {
  const auto h = XXH3_128bits(data.data(), data.size());
  return {h.high64, h.low64};
}

std::string to_hex(hash128_value value) {
  constexpr std::size_t half_size = 16;
  std::string text(2 * half_size, '0');
  write_hex(std::span(text).first(half_size), value.high);
  write_hex(std::span(text).last(half_size), value.low);
  return text;
}

}  // namespace bv
