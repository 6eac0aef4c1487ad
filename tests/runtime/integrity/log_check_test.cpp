// covers: storage/digest/log_digest.cpp storage/digest/same_batch.cpp runtime/integrity/log_integrity.cpp
#include "runtime/integrity/log_check.hpp"

#include <doctest/doctest.h>

#include <array>

#include "runtime/integrity/log_integrity.hpp"
#include "runtime/node/committed_log.hpp"
#include "runtime/random.hpp"
#include "runtime/replication/log_repair.hpp"
#include "storage/digest/log_digest.hpp"
#include "storage/digest/same_batch.hpp"
#include "storage/memory_store.hpp"

namespace bv::test::log_checks {

using storage::log_index;
using finding_kind = runtime::log_finding::kind;
constexpr storage::shard_id first_shard{0};

/// Three records with two events each. The last event has `payload`.
bytes sample_batch(std::uint64_t index, std::int64_t stamp = 1, std::string_view payload = "paid") {
  storage::batch_builder builder(log_index{index}, storage::event_offset{6 * index - 5});
  for (const std::string_view entity : {"t/cart/a", "t/cart/b", "t/cart/c"}) {
    storage::record_view record;
    record.entity = entity;
    record.version = 2 * index;
    const std::array<storage::event_view, 2> events{{{0, "added"}, {1, entity.ends_with('c') ? payload : "paid"}}};
    builder.add(record, events);
  }
  return std::move(builder).finish(storage::term_number{1}, timestamp{stamp});
}

/// Drops some records, or their first events, but never the last event.
bytes thinned(const bytes& batch, runtime::random_source& random) {
  static constexpr std::array<std::uint16_t, 1> first_ordinal{0};
  const bool is_partial = random.below(2) == 0;
  const auto state_of = [&](const storage::record_view& record) {
    return log_index{is_partial || !record.entity.ends_with('c') ? random.below(3) : 0};
  };
  return storage::drop_records(batch, state_of, std::span(first_ordinal).first(is_partial ? 1 : 0)).value();
}

struct sample_log final : storage::journal_listener {
  explicit sample_log(std::uint64_t batches) {
    log().listen(first_shard, *this);
    for (std::uint64_t index = 1; index <= batches; ++index)
      log().append(first_shard, log_index{index}, sample_batch(index));
  }
  void on_durable(storage::shard_id, log_index) override {}
  void on_failed(storage::shard_id, log_index, const error&) override {}
  storage::journal& log() const { return *store.log; }
  log_index last() const { return log().bounds(first_shard).last; }
  void overwrite(std::uint64_t index, const bytes& batch) {
    REQUIRE(disk.tamper(first_shard, log_index{index}, [&](bytes& data) { data = batch; }));
  }

  storage::log_digest complete_digest() const {
    storage::log_digest digest(log(), first_shard);
    REQUIRE(digest.start(last()));
    while (!digest.is_complete())
      REQUIRE(digest.catch_up(log().read(first_shard, digest.catch_up_from(), 50'000).value()));
    return digest;
  }

  runtime::checked_peer as_peer() const {
    return {"peer", [this](storage::shard_id shard, log_index from, log_index through) {
              return replication::answer_repair(log(), shard, {from.value, through.value}, {.committed = last().value});
            }};
  }

  std::vector<runtime::log_finding> check_against(const runtime::checked_peer& peer) const {
    return runtime::check_replicas({log(), "own", {last()}, {peer}}, {}).value().findings;
  }

  storage::memory_disk disk{1};
  storage::store store = storage::open_memory_store(disk).value();
};

TEST_CASE("digest: restarts, truncations and retention give the digest of one pass over the whole batches") {
  runtime::random_source random(1);
  sample_log replica(0);
  std::vector<std::uint64_t> expected{0};
  for (int restart = 0; restart < 20; ++restart) {
    auto digest = replica.complete_digest();
    for (auto count = 1 + random.below(300); count > 0; --count) {
      const auto index = replica.last().next();
      digest.append(sample_batch(index.value, 2));
      digest.truncate(index);
      const auto batch = sample_batch(index.value);
      expected.push_back(expected.back() + storage::fingerprint_of(storage::batch_reader::open(batch).value()));
      replica.log().append(first_shard, index, thinned(batch, random));
      digest.append(batch);
      digest.commit(index);
    }
    CHECK(digest.at(replica.last())->digest == expected.back());
    const log_index earlier{1 + random.below(replica.last().value)};
    CHECK(storage::read_digest_point(replica.log(), first_shard, earlier, *digest.at_or_after(earlier))->digest ==
          expected[earlier.value]);
    if (restart % 5 == 3) replica.log().write_cursor("replication/digest/value", first_shard, {});
  }
}

TEST_CASE("digest: it is unknown during a catch-up, which continues after a restart") {
  const sample_log replica(3000);
  storage::log_digest before(replica.log(), first_shard), after(replica.log(), first_shard);
  REQUIRE(before.start(replica.last()));
  REQUIRE(before.catch_up(replica.log().read(first_shard, log_index{1}, 50'000).value()));
  CHECK(before.at(replica.last())->digest == 0);
  REQUIRE(after.start(replica.last()));
  CHECK(after.catch_up_from().next() == before.catch_up_from());
}

TEST_CASE("digest: a checkpoint of a history that was replaced is ignored") {
  sample_log replaced(1100), fresh(1100);
  replaced.complete_digest();
  for (auto* replica : {&replaced, &fresh}) replica->overwrite(1100, sample_batch(1100, 2));
  CHECK(replaced.complete_digest().at(fresh.last())->digest == fresh.complete_digest().at(fresh.last())->digest);
}

TEST_CASE("check: copies of a batch are equal however they were thinned, unless an event that both hold differs") {
  runtime::random_source random(2);
  for (int round = 0; round < 200; ++round) {
    const auto own = thinned(thinned(sample_batch(7), random), random);
    CHECK(storage::is_same_batch(own, thinned(sample_batch(7), random)).value());
    CHECK_FALSE(storage::is_same_batch(own, thinned(sample_batch(7, 1, "void"), random)).value());
    CHECK_FALSE(storage::is_same_batch(own, thinned(sample_batch(7, 2), random)).value());
  }
}

TEST_CASE("check: a finding names its kind, the node and the first batch") {
  sample_log own(10), other(10);
  const auto expect = [&](const runtime::checked_peer& peer, finding_kind kind, const char* node, std::uint64_t index) {
    const auto findings = own.check_against(peer);
    REQUIRE(findings.size() == 1);
    CHECK(findings[0].what == kind);
    CHECK(findings[0].node == node);
    CHECK(findings[0].index.value == index);
  };
  CHECK(own.check_against(other.as_peer()).empty());
  expect(sample_log(8).as_peer(), finding_kind::behind, "peer", 9);
  expect({"peer", [](auto...) { return std::nullopt; }}, finding_kind::unreachable, "peer", 1);
  other.overwrite(6, sample_batch(6, 1, "void"));
  expect(other.as_peer(), finding_kind::differs, "peer", 6);
  other.overwrite(4, "damaged");
  expect(other.as_peer(), finding_kind::damaged, "peer", 4);
  own.overwrite(2, "damaged");
  expect(other.as_peer(), finding_kind::damaged, "own", 2);
}

TEST_CASE("committed log: events that are missing from the journal are an error") {
  sample_log replica(2);
  runtime::committed_log events(replica.store, 1, true);
  events.on_begun(first_shard, storage::event_offset{20});
  CHECK(events.read(first_shard, storage::event_offset{12}, 1000, {}).error().code == "journal_corrupt");
}

TEST_CASE("scrub: a restart keeps the position, and remembers damage until the batch is intact") {
  sample_log replica(3);
  replica.overwrite(2, "damaged");
  const auto restarted = [&] { return runtime::log_integrity(replica.log(), 1); };
  CHECK(restarted().scrub(first_shard, 1)->corrupt.empty());
  CHECK(restarted().scrub(first_shard, 1)->corrupt == std::vector{log_index{2}});
  CHECK(restarted().record_damage(first_shard, log_index{2}));
  CHECK(restarted().status().shards_damaged == 1);
  replica.overwrite(2, sample_batch(2));
  CHECK(restarted().status().shards_damaged == 0);
}

}  // namespace bv::test::log_checks
