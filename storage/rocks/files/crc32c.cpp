#include "storage/rocks/files/crc32c.hpp"

#include <array>
#include <cstring>

namespace bv::storage {
namespace {

constexpr std::uint32_t reversed_polynomial = 0x82f63b78;

constexpr auto make_tables() {
  std::array<std::array<std::uint32_t, 256>, 8> tables{};
  for (std::uint32_t i = 0; i < 256; ++i) {
    auto crc = i;
    for (int bit = 0; bit < 8; ++bit) crc = (crc >> 1) ^ (crc & 1 ? reversed_polynomial : 0);
    tables[0][i] = crc;
  }
  for (std::size_t i = 0; i < 256; ++i)
    for (std::size_t t = 1; t < 8; ++t) tables[t][i] = (tables[t - 1][i] >> 8) ^ tables[0][tables[t - 1][i] & 0xff];
  return tables;
}

constexpr auto tables = make_tables();

#ifdef __x86_64__
[[gnu::target("sse4.2")]] std::uint32_t crc32c_by_instruction(bytes_view data, std::uint32_t previous) {
  std::uint64_t crc = ~previous;
  const char* at = data.data();
  auto left = data.size();
#pragma GCC unroll 8
  for (; left >= 8; left -= 8, at += 8) {
    std::uint64_t word;
    std::memcpy(&word, at, 8);
    crc = __builtin_ia32_crc32di(crc, word);
  }
  for (; left > 0; --left, ++at)
    crc = __builtin_ia32_crc32qi(static_cast<std::uint32_t>(crc), static_cast<std::uint8_t>(*at));
  return ~static_cast<std::uint32_t>(crc);
}
#endif

}  // namespace

std::uint32_t crc32c(bytes_view data, std::uint32_t previous) {
#ifdef __x86_64__
  if (__builtin_cpu_supports("sse4.2")) return crc32c_by_instruction(data, previous);
#endif
  return crc32c_by_tables(data, previous);
}

std::uint32_t crc32c_by_tables(bytes_view data, std::uint32_t previous) {
  std::uint32_t crc = ~previous;
  const char* at = data.data();
  auto left = data.size();
  for (; left >= 8; left -= 8, at += 8) {
    std::uint64_t word;
    std::memcpy(&word, at, 8);
    word ^= crc;
    crc = 0;
    for (std::size_t i = 0; i < 8; ++i) crc ^= tables[7 - i][(word >> (8 * i)) & 0xff];
  }
  for (; left > 0; --left, ++at) crc = (crc >> 8) ^ tables[0][(crc ^ static_cast<std::uint8_t>(*at)) & 0xff];
  return ~crc;
}

}  // namespace bv::storage

#ifdef __x86_64__
namespace rocksdb::crc32c {

/// Debian builds RocksDB for processors without SSE 4.2, so it checksums each logged byte in software, twice. The dynamic
/// linker prefers this definition to the library's. It is weak, so that a static RocksDB keeps its own.
[[gnu::weak, gnu::visibility("default")]] std::uint32_t Extend(std::uint32_t previous, const char* data,
                                                               std::size_t size) {
  return bv::storage::crc32c({data, size}, previous);
}

}  // namespace rocksdb::crc32c
#endif
