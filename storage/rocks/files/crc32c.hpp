#pragma once

#include <cstdint>

#include "base/bytes.hpp"

namespace bv::storage {

/// CRC-32C (Castagnoli; RFC 3720, appendix B.4), the checksum of RocksDB's files. `previous` is the checksum of the bytes
/// before `data`.
std::uint32_t crc32c(bytes_view data, std::uint32_t previous = 0);

/// The same for processors without a CRC instruction. Slicing by 8 (Intel, 2006).
std::uint32_t crc32c_by_tables(bytes_view data, std::uint32_t previous = 0);

}  // namespace bv::storage
