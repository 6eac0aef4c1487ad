#pragma once

#include <doctest/doctest.h>

#include <random>
#include <set>

#include "storage/compaction/ranges.hpp"
#include "storage/digest/log_digest.hpp"
#include "storage/digest/same_batch.hpp"
#include "tests/storage/batches.hpp"

namespace bv::storage {

inline bytes expired_batch(const bytes& batch, std::uint64_t state_at = 1'000'000) {
  return *drop_records(batch, [state_at](const record_view&) { return log_index{state_at}; });
}

/// The batches of one shard as they were appended, and which of them have expired.
struct model_log {
  std::vector<bytes> batches;
  std::set<std::uint64_t> expired;
  term_number term{1};

  [[nodiscard]] log_index last() const { return log_index{batches.size()}; }
  [[nodiscard]] batch_reader at(std::uint64_t index) const { return *batch_reader::open(batches.at(index - 1)); }

  /// Each event has about `size` bytes, half of them random hexadecimal digits.
  const bytes& add(std::mt19937_64& random, std::string_view type = "cart", std::size_t events = 1,
                   std::size_t size = 200) {
    batch_builder builder(last().next(), batches.empty() ? event_offset{1} : at(batches.size()).next_offset());
    std::string payload(size / 2, '\0');
    while (payload.size() < size) payload += to_hex(hash128_value{random(), random()}) + "-";
    const auto entity = "default/" + std::string(type) + "/e" + std::to_string(random() % 20);
    builder.add({.entity = entity, .version = events}, std::vector<event_view>(events, {7, payload}));
    return batches.emplace_back(std::move(builder).finish(term, timestamp{std::ssize(batches) * 1000 + 1000}));
  }

  [[nodiscard]] std::vector<log_entry> expire(std::uint64_t from, std::uint64_t through) {
    std::vector<log_entry> reduced;
    for (auto index = from; index <= through; ++index) {
      expired.insert(index);
      reduced.push_back({log_index{index}, expired_batch(batches[index - 1])});
    }
    return reduced;
  }

  [[nodiscard]] std::uint64_t digest(std::uint64_t through) const {
    std::uint64_t sum = 0;
    for (std::uint64_t index = 1; index <= through; ++index) sum += fingerprint_of(at(index));
    return sum;
  }

  /// The range record of the batches `from` to `through`, as another replica would make it.
  [[nodiscard]] log_entry range(std::uint64_t from, std::uint64_t through) const {
    auto copy = *this;
    auto merged = merge_expired(copy.expire(from, through), digest(from - 1), log_index{through});
    REQUIRE(merged.size() == 1);
    return merged.front();
  }

  /// Checks that the journal has this log, and returns the number of its entries.
  std::size_t check(journal& log, shard_id shard) const {
    REQUIRE(log.bounds(shard).last == last());
    const auto page = log.read(shard, log_index{1}, std::size_t{1} << 30);
    INFO((page ? std::string() : describe(page.error())));
    REQUIRE(page);
    std::uint64_t index = 1, sum = 0;
    for (const auto& entry : *page) {
      const auto stored = *batch_reader::open(entry.data);
      REQUIRE(stored.covers(log_index{index}));
      for (; index <= entry.index.value; ++index) {
        sum += fingerprint_of(at(index));
        REQUIRE(expired.contains(index) == is_expired(entry.data));
        REQUIRE(*is_same_batch(entry.data, batches[index - 1]));
      }
      if (stored.is_range()) REQUIRE(stored.range().digest == sum);
    }
    REQUIRE(index == batches.size() + 1);
    return page->size();
  }
};

}  // namespace bv::storage
