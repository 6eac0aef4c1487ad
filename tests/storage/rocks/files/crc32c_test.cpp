#include "storage/rocks/files/crc32c.hpp"

#include <doctest/doctest.h>

namespace bv::storage {

TEST_CASE("crc32c: the examples of RFC 3720, appendix B.4") {
  bytes rising, falling;
  for (char i = 0; i < 32; ++i) {
    rising.push_back(i);
    falling.push_back(static_cast<char>(31 - i));
  }
  CHECK(crc32c(bytes(32, '\0')) == 0x8a9136aa);
  CHECK(crc32c(bytes(32, '\xff')) == 0x62a8ab43);
  CHECK(crc32c(rising) == 0x46dd794e);
  CHECK(crc32c(falling) == 0x113fdb5c);
  CHECK(crc32c("123456789") == 0xe3069283);
  CHECK(crc32c("") == 0);
}

TEST_CASE("crc32c: both implementations agree, wherever the data is split") {
  bytes data;
  for (unsigned i = 0; i < 300; ++i) data.push_back(static_cast<char>(i * i * 31));
  const auto expected = crc32c_by_tables(data);
  for (std::size_t size = 0; size <= data.size(); ++size) {
    const auto front = bytes_view(data).substr(0, size), back = bytes_view(data).substr(size);
    CHECK(crc32c(back, crc32c_by_tables(front)) == expected);
    CHECK(crc32c_by_tables(back, crc32c(front)) == expected);
  }
}

}  // namespace bv::storage
