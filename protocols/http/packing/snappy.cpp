#include "protocols/http/packing/snappy.hpp"

#include <snappy.h>

namespace bv::http {

std::string snappy_compress(std::string_view plain) {
  std::string packed;
  snappy::Compress(plain.data(), plain.size(), &packed);
  return packed;
}

result<std::string> snappy_uncompress(std::string_view packed, std::size_t size_bytes_max) {
  std::size_t size_bytes = 0;
  if (snappy::GetUncompressedLength(packed.data(), packed.size(), &size_bytes) && size_bytes > size_bytes_max)
    return failure(error_kind::too_large, "body_too_large",
                   "the data decompresses to more than " + std::to_string(size_bytes_max) + " bytes");
  std::string plain;
  if (!snappy::Uncompress(packed.data(), packed.size(), &plain))
    return failure(error_kind::invalid, "malformed_snappy",
                   "the data is not in Snappy's block format, or is truncated");
  return plain;
}

}  // namespace bv::http
