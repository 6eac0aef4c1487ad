#include "base/heap_size.hpp"

#include <doctest/doctest.h>

#include <cstdint>

namespace bv::test::heap_sizes {
namespace {

struct row {
  std::string key, text;
};
std::size_t members_heap_size(const row& value) { return heap_size(value.key) + heap_size(value.text); }

TEST_CASE("heap size: numbers, short texts and empty containers own nothing") {
  CHECK(heap_size(std::int64_t{7}) == 0);
  CHECK(heap_size(std::string("short")) == 0);
  CHECK(heap_size(std::vector<row>()) == 0);
  CHECK(heap_size(std::optional<row>()) == 0);
}

TEST_CASE("heap size: a text counts with its capacity") {
  std::string text(1000, 'x');
  text.clear();
  CHECK(heap_size(text) > 1000);
  CHECK(heap_size(text) < 1250);
}

TEST_CASE("heap size: containers count their elements and what those own") {
  const row large{"key", std::string(1000, 'x')};
  const auto owned = heap_size(large);
  REQUIRE(owned > 1000);
  CHECK(heap_size(std::optional<row>(large)) == owned);
  CHECK(heap_size(std::variant<int, row>(large)) == owned);
  CHECK(heap_size(std::vector<row>(3, large)) == allocation_size(3 * sizeof(row)) + 3 * owned);

  keyed_list<row, &row::key> rows;
  for (int i = 0; i < 100; ++i) rows.insert({std::to_string(i), large.text});
  CHECK(heap_size(rows) > 100 * (sizeof(row) + owned));
  CHECK(heap_size(rows) < 100 * (sizeof(row) + owned + 128));
}

}  // namespace
}  // namespace bv::test::heap_sizes
