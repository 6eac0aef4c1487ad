#include "runtime/order/commit_order.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <array>
#include <memory>
#include <utility>

#include "base/threads/nonblocking.hpp"
#include "runtime/random.hpp"

namespace bv::runtime {
namespace {

/// Three shards whose batches have ten bytes.
struct ordered_shards {
  using place = std::pair<storage::shard_id, storage::log_index>;

  place append(std::uint16_t shard, std::uint64_t event_count = 1) {
    auto& last = newest.at(shard);
    last = {.index = last.index.next(),
            .first_offset = last.last_offset.next(),
            .last_offset = storage::event_offset{last.last_offset.value + event_count},
            .data = std::make_shared<const bytes>(10, 'x'),
            .kinds = {}};
    const place at{storage::shard_id{shard}, last.index};
    order.append({at.first, last, {}}, [&] { journal.push_back(at); });
    return at;
  }
  void commit(const place& at) { order.commit_through(at.first, at.second); }
  [[nodiscard]] std::size_t readable(std::uint64_t after, std::size_t size_bytes_max = 100) const {
    return order.read(storage::shard_id{0}, storage::event_offset{after}, size_bytes_max).size();
  }

  std::array<committed_batch, 3> newest{};
  std::vector<place> journal, published;
  std::array<storage::log_index, 3> durable_through{};
  commit_order order{3,
                     {[](storage::shard_id, const event_kinds&) {},
                      [this](const commit_order::entry& durable) {
                        CHECK_FALSE(may_block());
                        published.emplace_back(durable.shard, durable.batch.index);
                      },
                      [this](storage::shard_id shard) { return durable_through.at(shard.value); }}};
};

TEST_CASE("commit_order: the shard that commits first publishes the earlier batches of other shards") {
  ordered_shards shards;
  const auto cause = shards.append(0), effect = shards.append(1);
  shards.append(0);
  shards.commit(effect);
  CHECK((shards.published == std::vector{cause, effect}));
  shards.commit(cause);
  CHECK(shards.published.size() == 2);
  CHECK(shards.order.uncommitted() == 1);
}

TEST_CASE("commit_order: a barrier waits for what was appended before it, and not for later batches") {
  ordered_shards shards;
  int passed = 0;
  const auto count = [&](const result<void>& committed) { passed += committed ? 1 : 0; };
  shards.order.when_committed(count);
  CHECK(passed == 1);
  const auto first = shards.append(0), second = shards.append(1);
  shards.order.when_committed(count);
  shards.append(2);
  shards.commit(first);
  CHECK(passed == 1);
  shards.commit(second);
  CHECK(passed == 2);
}

TEST_CASE("commit_order: after a failed write every barrier fails, and durable batches are still published") {
  ordered_shards shards;
  std::vector<std::string> codes;
  const auto note = [&](const result<void>& committed) { codes.push_back(committed ? "" : committed.error().code); };
  const auto durable = shards.append(0);
  shards.append(1);
  shards.order.when_committed(note);
  shards.order.fail({error_kind::unavailable, "disk_full", "no space"});
  shards.order.when_committed(note);
  shards.commit(durable);
  CHECK(codes == std::vector<std::string>{"disk_full", "disk_full"});
  CHECK(shards.published.size() == 1);
}

TEST_CASE("commit_order: appended batches are read without gaps and within a size") {
  ordered_shards shards;
  const auto first = shards.append(0, 2);
  shards.append(1, 5);
  shards.append(0, 0);
  shards.append(0, 3);
  CHECK(shards.order.appended_end(storage::shard_id{0}).value == 5);
  CHECK(shards.readable(0) == 2);
  CHECK(shards.readable(0, 1) == 1);
  CHECK(shards.readable(5) == 0);
  shards.commit(first);
  CHECK(shards.readable(0) == 0);
  CHECK(shards.readable(2) == 1);
}

TEST_CASE("commit_order: whichever shard commits, a prefix of the journal is published before a barrier passes") {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    CAPTURE(seed);
    random_source random(seed);
    ordered_shards shards;
    std::size_t open_barriers = 0;
    for (int round = 0; round < 100; ++round) {
      shards.append(static_cast<std::uint16_t>(random.below(3)), random.below(3));
      ++open_barriers;
      shards.order.when_committed([&, appended = shards.journal.size()](const result<void>&) {
        CHECK(shards.published.size() >= appended);
        --open_barriers;
      });
      shards.commit(shards.journal[random.below(shards.journal.size())]);
      REQUIRE(std::equal(shards.published.begin(), shards.published.end(), shards.journal.begin()));
      REQUIRE(open_barriers == shards.order.uncommitted());
    }
  }
}

}  // namespace
TEST_CASE("commit order: the first shard that hears of an fsync publishes all its batches") {
  ordered_shards shards;
  const auto first = shards.append(0), second = shards.append(1);
  shards.append(2);
  shards.durable_through = {first.second, second.second, {}};
  shards.commit(first);
  CHECK(shards.published == std::vector{first, second});
}

}  // namespace bv::runtime
