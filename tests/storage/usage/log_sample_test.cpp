#include "storage/usage/log_sample.hpp"

#include <doctest/doctest.h>

#include <array>
#include <set>

#include "storage/batch.hpp"

namespace bv::storage {
namespace {

/// One record for each entity, each with an event of that size.
bytes sampled_batch(std::initializer_list<std::pair<std::string_view, std::size_t>> records) {
  batch_builder builder(log_index{1}, event_offset{1});
  for (const auto& [entity, size_bytes] : records) {
    const bytes payload(size_bytes, 'x');
    record_view record;
    record.entity = entity;
    builder.add(record, std::array{event_view{0, payload}});
  }
  return std::move(builder).finish(term_number{1}, {});
}

result<std::vector<log_entry>> page_with(log_index index, bytes data) {
  return std::vector<log_entry>{{index, std::move(data)}};
}

log_span sampled_span(std::uint16_t shard, std::uint64_t after, std::uint64_t last) {
  return {shard_id{shard}, log_index{after}, log_index{last}};
}

doctest::Approx within_percent(double expected, double percent) {
  return doctest::Approx(expected).epsilon(percent / 100);
}

const bytes& cart_batch() {
  static const bytes batch = sampled_batch({{"default/cart/a", 100}});
  return batch;
}

TEST_CASE("log sample: each batch of a small log is read once, and the result is exact") {
  for (std::uint64_t count = 0; count < 50; ++count) {
    std::set<std::pair<std::uint16_t, std::uint64_t>> seen, expected;
    for (std::uint64_t i = 1; i <= count; ++i) expected.insert({{0, i}, {2, 7 + i}});
    const auto read = [&](shard_id shard, log_index index) {
      seen.emplace(shard.value, index.value);
      return page_with(index, cart_batch());
    };
    auto sample =
        sample_log(read, std::array{sampled_span(0, 0, count), sampled_span(1, 9, 4), sampled_span(2, 7, 7 + count)});
    CHECK(seen == expected);
    CHECK(sample.reads == 2 * count);
    CHECK_FALSE(sample.is_estimate);
    CHECK(sample.type_bytes["cart"] == 2 * count * cart_batch().size());
  }
}

TEST_CASE("log sample: a batch is divided among its types, and dropped records belong to none") {
  const auto mixed = sampled_batch({{"default/cart/a", 1000}, {"acme/order/b", 3000}, {"default/note/c", 5000}});
  const auto reduced = drop_records(mixed, [](const record_view& record) {
                         return log_index{record.entity == "default/note/c" ? 9U : 0U};
                       }).value();
  const auto sample = sample_log([&](shard_id, log_index index) { return page_with(index, reduced); },
                                 std::array{sampled_span(0, 0, 1)});
  CHECK(sample.type_bytes.size() == 2);
  CHECK(sample.type_bytes.at("cart") == within_percent(1050, 3));
  CHECK(sample.type_bytes.at("order") == within_percent(3080, 3));
  CHECK(sample.other_bytes == within_percent(22, 20));
}

TEST_CASE("log sample: a log of terabytes is estimated from a bounded number of reads") {
  constexpr std::uint64_t count = 20'000'000'000;
  const auto order_batch = sampled_batch({{"default/order/b", 900}});
  const auto read = [&](shard_id, log_index index) {
    return page_with(index, index.value > count - count / 10 ? order_batch : cart_batch());
  };
  const auto sample = sample_log(read, std::array{sampled_span(0, 0, count)});
  CHECK(sample.is_estimate);
  CHECK(sample.reads == sample_limits{}.reads_max);
  CHECK(sample.type_bytes.at("cart") == within_percent(0.9 * count * static_cast<double>(cart_batch().size()), 1));
  CHECK(sample.type_bytes.at("order") == within_percent(0.1 * count * static_cast<double>(order_batch.size()), 1));
}

TEST_CASE("log sample: a range record counts as no bytes, and uses few of the reads") {
  constexpr std::uint64_t count = 100'000'000, range_end = count - count / 100;
  const auto range = seal_control_batch(log_index{range_end}, event_offset{1}, term_number{1}, {});
  std::uint64_t range_reads = 0;
  const auto read = [&](shard_id, log_index index) {
    if (index.value > range_end) return page_with(index, cart_batch());
    ++range_reads;
    return page_with(log_index{range_end}, range);
  };
  const auto sample = sample_log(read, std::array{sampled_span(0, 0, count)});
  CHECK(range_reads < 50);
  CHECK(sample.other_bytes == 0);
  CHECK(sample.type_bytes.at("cart") == within_percent(0.01 * count * static_cast<double>(cart_batch().size()), 1));
}

TEST_CASE("log sample: it ends at the size limit, and when it is cancelled") {
  const auto read = [](shard_id, log_index index) { return page_with(index, cart_batch()); };
  const std::array spans{sampled_span(0, 0, 1000)};
  const auto limited = sample_log(read, spans, {.size_bytes_max = 10 * cart_batch().size()});
  CHECK(limited.reads == 10);
  CHECK(limited.type_bytes.at("cart") == 1000 * cart_batch().size());
  CHECK(sample_log(read, spans, {.is_cancelled = [] { return true; }}).reads == 1);
}

TEST_CASE("log sample: unreadable batches are counted, and the others are still measured") {
  const auto read = [](shard_id, log_index index) -> result<std::vector<log_entry>> {
    if (index.value == 2) return failure(error_kind::internal, "journal_corrupt", "damaged");
    return page_with(index, index.value == 3 ? bytes("no batch") : cart_batch());
  };
  const auto sample = sample_log(read, std::array{sampled_span(0, 0, 5)});
  CHECK(sample.failed_reads == 2);
  CHECK(sample.type_bytes.at("cart") == 3 * cart_batch().size());
}

}  // namespace
}  // namespace bv::storage
