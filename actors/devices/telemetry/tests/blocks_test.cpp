// covers: actors/devices/telemetry/contracts/batch.cpp
#include "actors/devices/telemetry/rules/blocks.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <limits>

#include "actors/devices/telemetry/contracts/batch.hpp"
#include "runtime/random.hpp"

using namespace bv;
using namespace bv::telemetry;

namespace {

/// Decimals, constants, special values and random bits, with regular or irregular times.
std::vector<sample> random_samples(runtime::random_source& random) {
  constexpr std::array special{
      0.0, -0.0, 1e290, -1e290, 5e-324, 0.1 + 0.2, 1e15, 9007199254740993.0, std::numeric_limits<double>::infinity()};
  const auto kind = random.below(4), jitter = random.below(3) * random.below(100'000);
  const auto divisor = powers_of_ten[random.below(powers_of_ten.size())];
  const auto spread = std::uint64_t{1} << random.below(50);
  std::vector<sample> samples(1 + random.below(200));
  auto at_ms = static_cast<std::int64_t>(random.below(2'000'000'000)) * 1000;
  for (auto& one : samples) {
    one.at_ms = at_ms += static_cast<std::int64_t>(1000 + random.below(jitter + 1));
    const auto decimal = (static_cast<double>(random.below(spread)) - 500) / divisor;
    one.value = kind == 0                            ? std::bit_cast<double>(random.next())
                : kind == 1 && random.below(20) == 0 ? special[random.below(special.size())]
                                                     : decimal;
    if (kind != 2) continue;
    one.extra_ns = static_cast<std::uint32_t>(random.below(2) * random.below(ns_per_ms));
    one.exact = bytes(random.below(3), static_cast<char>('a' + random.below(4)));
  }
  return samples;
}

bool same_bits(const std::vector<sample>& a, const std::vector<sample>& b) {
  return std::ranges::equal(a, b, [](const sample& x, const sample& y) {
    return x.at_ns() == y.at_ns() && x.exact == y.exact &&
           std::bit_cast<std::uint64_t>(x.value) == std::bit_cast<std::uint64_t>(y.value);
  });
}

}  // namespace

TEST_CASE("blocks: points, roll-ups and batches come back bit for bit") {
  for (std::uint64_t seed = 1; seed <= 500; ++seed) {
    CAPTURE(seed);
    runtime::random_source random(seed);
    const auto samples = random_samples(random);
    std::vector<sample> decoded;
    REQUIRE(decode_block(encode_block(samples), decoded));
    REQUIRE(same_bits(decoded, samples));

    std::vector<bucket> buckets, decoded_buckets;
    for (const auto& one : samples)
      if (std::abs(one.value) <= 1e290) buckets.push_back(bucket_of(one));
    buckets = roll_up(buckets, minute_ms);
    if (!buckets.empty()) REQUIRE(decode_block(encode_block(buckets), decoded_buckets));
    REQUIRE(decoded_buckets == buckets);

    chunk_writer writer;
    bytes batch;
    std::vector<std::string> names, decoded_names;
    for (const auto& one : samples) {
      const auto device = "d" + std::to_string(random.below(3)), series = "s" + std::to_string(random.below(40));
      writer.add(device, series, one.at_ms, one.value, {one.extra_ns, one.exact});
      names.push_back(device + series);
      if (random.below(100) == 0) batch += writer.finish();
    }
    batch += writer.finish();
    decoded.clear();
    batch_reader in(batch);
    while (in.next_section())
      for (batch_point point; in.next(point); decoded.push_back(sample_of(point.at_ms, point.value, point.details)))
        decoded_names.push_back(std::string(in.device()).append(point.series));
    REQUIRE(in.ok());
    REQUIRE(same_bits(decoded, samples));
    REQUIRE(decoded_names == names);
  }
}

TEST_CASE("blocks: a truncated block is malformed, and damaged bytes decode to a bounded size") {
  runtime::random_source random(1);
  for (int round = 0; round < 500; ++round) {
    auto block = encode_block(random_samples(random));
    std::vector<sample> samples;
    CHECK_FALSE(decode_block(bytes_view(block).substr(0, random.below(block.size())), samples));
    block[random.below(block.size())] = static_cast<char>(random.next());
    std::vector<bucket> buckets;
    static_cast<void>(decode_block(block, buckets));
    CHECK(buckets.size() <= 64 * block.size());
  }
}

TEST_CASE("blocks: an hour of temperatures with a regular clock takes half a byte per point") {
  runtime::random_source random(1);
  std::vector<sample> samples;
  for (std::int64_t i = 0, tenths = 214; i < 360; ++i, tenths += static_cast<std::int64_t>(random.below(3)) - 1)
    samples.push_back({1'793'491'200'123 + i * 10'000, static_cast<double>(tenths) / 10});
  CHECK(encode_block(samples).size() <= 180);
}

TEST_CASE("blocks: sums of decimals are decimals") {
  CHECK(roll_up({bucket_of({0, 0.1}), bucket_of({1, 0.2})}, minute_ms) == std::vector<bucket>{{0, 2, 0.1, 0.2, 0.3}});
}
