#include "storage/compaction/block.hpp"

#include <doctest/doctest.h>

#include "tests/storage/compaction/model_log.hpp"

namespace bv::storage {
namespace {

std::vector<log_entry> entries_with(const std::vector<std::string>& payloads) {
  std::vector<log_entry> entries;
  for (const auto& payload : payloads) {
    const log_index index{entries.size() + 1};
    entries.push_back(
        {index, make_batch(index, event_offset{index.value}, {{"default/cart/c", index.value, {}, {payload}}})});
  }
  return entries;
}

}  // namespace

TEST_CASE("block: any mix of digits and other bytes is restored exactly") {
  constexpr std::string_view digits = "0123456789abcdef";
  for (std::uint64_t seed = 1; seed <= 300; ++seed) {
    CAPTURE(seed);
    std::mt19937_64 random(seed);
    std::vector<std::string> payloads(1 + random() % 5);
    for (auto& payload : payloads)
      for (auto runs = random() % 6; runs > 0; --runs) {
        for (auto count = random() % 3; count > 0; --count) payload.push_back(static_cast<char>(random()));
        for (auto count = random() % 40; count > 0; --count) payload.push_back(digits[random() % 16]);
      }
    const auto entries = entries_with(payloads);
    const auto block = decompress_block(compress_block(entries, seed));
    REQUIRE(block);
    CHECK(block->digest == seed);
    CHECK(std::ranges::equal(block->entries, entries, {}, &log_entry::data, &log_entry::data));
  }
}

TEST_CASE("block: a random trace ID takes about half a byte per digit") {
  std::mt19937_64 random(1);
  std::vector<std::string> with_ids, without_ids;
  for (int i = 0; i < 200; ++i) {
    with_ids.push_back("00-" + to_hex(hash128_value{random(), random()}) + "-00");
    without_ids.push_back("00-" + std::string(32, 'z') + "-00");
  }
  const auto added =
      compress_block(entries_with(with_ids), 0).size() - compress_block(entries_with(without_ids), 0).size();
  CHECK(added <= with_ids.size() * 17);
}

TEST_CASE("block: every changed or missing byte is corruption, also of a cached block") {
  const auto stored = compress_block(entries_with({"one", "two"}), 7);
  block_cache cache;
  REQUIRE(cache.decompress(stored));
  for (std::size_t at = 4; at < stored.size(); ++at) {
    auto changed = stored;
    changed[at] ^= 1;
    CHECK(cache.decompress(changed).error().code == "journal_corrupt");
    CHECK(cache.decompress(stored.substr(0, at)).error().code == "journal_corrupt");
  }
}

}  // namespace bv::storage
