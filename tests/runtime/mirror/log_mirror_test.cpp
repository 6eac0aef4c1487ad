// covers: runtime/mirror/log_mirror_worker.cpp runtime/mirror/cut_applier.cpp
// covers: runtime/mirror/mirror_cut.cpp runtime/mirror/node_source.cpp
// covers: runtime/order/commit_listener.cpp
#include <doctest/doctest.h>

#include "runtime/shard_of.hpp"
#include "tests/runtime/mirror/mirror_world.hpp"

namespace bv::test {
namespace {

struct mirrored_pair : mirror_world {
  mirrored_pair() {
    start_alone(east);
    start_mirror(west);
  }
  member& east = add_member();
  member& west = add_member();
  const storage::shard_id shard_of_a = runtime::shard_of(counter_key("a"), shards);
};

}  // namespace

TEST_CASE_FIXTURE(mirrored_pair, "mirror: staged batches become visible with their cut") {
  CHECK(failure_code(west.node->health()) == "region_catching_up");
  CHECK(failure_code(view(west, "a")) == "region_catching_up");
  add(east, "a", 1);
  copy(east, west);
  add(east, "a", 2);
  const auto next = stage(east, west);
  bool applied = false;
  west.mirror().when_applied(counter_key("a"), 2, std::chrono::minutes{1},
                             [&](const result<void>& outcome) { applied = outcome.has_value(); });
  CHECK(failure_code(await([&](auto done) {
          west.mirror().when_applied(counter_key("a"), 2, std::chrono::seconds{1}, done);
        })) == "deadline_passed");
  CHECK(west.node->ready());
  CHECK(state_of(west, "a").sum == 1);
  CHECK(view(west, "a")->stale.value_or(runtime::staleness{}).batches_behind == 1);
  CHECK(row_of(west, "a") == "1");
  CHECK_FALSE(applied);

  REQUIRE(commit(west, next));
  CHECK(state_of(west, "a").sum == 3);
  CHECK(row_of(west, "a") == "3");
  CHECK(applied);
  CHECK(failure_code(ask(west, "a", counter::add{1})) == "region_read_only");
}

TEST_CASE_FIXTURE(mirrored_pair, "mirror: a cut is applied in the order of its stamps, across shards") {
  std::vector<storage::shard_id> written, applied;
  written.reserve(20);
  for (int i = 0; i < 20; ++i) {
    add(east, std::to_string(i), 1);
    written.push_back(runtime::shard_of(counter_key(std::to_string(i)), shards));
  }
  const auto following = west.node->events().follow([&](auto shard, const auto&) { applied.push_back(shard); });
  copy(east, west);
  CHECK(applied == written);
}

TEST_CASE_FIXTURE(mirrored_pair, "mirror: a gap, a corrupt batch and a cut that is not staged are rejected") {
  add(east, "a", 1);
  add(east, "a", 2);
  auto& source = east.node->source();
  const auto batches = source.read(shard_of_a, storage::log_index{1}, storage::log_index{9}, 1U << 20U).value();
  REQUIRE(batches.size() == 2);
  CHECK(failure_code(source.position_at(shard_of_a, storage::log_index{3})) == "not_committed");
  auto corrupt = *batches[0];
  corrupt.back() = static_cast<char>(~corrupt.back());
  CHECK(failure_code(west.mirror().stage(shard_of_a, {batches[1]}, {})) == "mirror_out_of_order");
  CHECK(failure_code(west.mirror().stage(shard_of_a, {batches[0], batches[0]}, {})) == "mirror_out_of_order");
  CHECK(failure_code(west.mirror().stage(shard_of_a, {std::make_shared<const bytes>(corrupt)}, {})) ==
        "journal_corrupt");
  CHECK(failure_code(commit(west, {east.node->closed_cut()})) == "mirror_out_of_order");
  CHECK(west.mirror().positions()[shard_of_a.value] == runtime::log_position{});
}

TEST_CASE_FIXTURE(mirrored_pair, "mirror: after a crash it has its stored cut, and nothing that was only staged") {
  add(east, "a", 1);
  copy(east, west);
  const auto positions = west.mirror().positions();
  add(east, "a", 2);
  stage(east, west);
  crash(west);
  start_mirror(west);
  CHECK(west.mirror().positions() == positions);
  CHECK(state_of(west, "a").sum == 1);
  copy(east, west);
  CHECK(row_of(west, "a") == "3");
}

TEST_CASE_FIXTURE(mirrored_pair, "mirror: after a disk error it is not ready, and keeps its cut") {
  add(east, "a", 1);
  copy(east, west);
  add(east, "a", 2);
  west.disk.fail({error_kind::unavailable, "disk_full", "the disk is full"});
  CHECK(failure_code(commit(west, stage(east, west))) == "disk_full");
  CHECK(failure_code(west.node->health()) == "disk_full");
  CHECK(state_of(west, "a").sum == 1);
}

TEST_CASE_FIXTURE(mirrored_pair, "mirror: it takes snapshots of the entities that change") {
  for (int i = 0; i < 12; ++i) add(east, "a", 1);
  copy(east, west);
  pass(std::chrono::seconds{2});
  const auto row = west.store.derived->find(shard_of_a, counter_key("a")).value().value_or(storage::entity_row{});
  CHECK(row.newest_snapshot.value_or(storage::snapshot{}).version == 12);
  add(east, "a", 1);
  copy(east, west);
  CHECK(state_of(west, "a").sum == 13);
}

TEST_CASE_FIXTURE(mirror_world,
                  "mirror: behind retention, it applies only a cut with the states, and drops records too") {
  projections.clear();
  retention = {.rules = {{"counter", std::chrono::seconds{2}}}, .way_back = std::chrono::seconds{1}};
  auto &east = add_member(), &current = add_member(), &late = add_member();
  start_alone(east);
  start_mirror(current);
  start_mirror(late);
  for (int i = 0; i < 3; ++i) add(east, "a", 1);
  const auto early = stage(east, current);
  pass(std::chrono::seconds{20});
  copy(east, current);
  const auto shard = runtime::shard_of(counter_key("a"), shards);
  run_until([&] { return failure_code(current.node->events().read(shard, {}, 1)) == "offset_dropped"; });

  const auto complete = stage(east, late);
  CHECK(late.mirror().reduced_batches() == 3);
  CHECK(failure_code(commit(late, early)) == "mirror_cut_incomplete");
  REQUIRE(commit(late, complete));
  CHECK(state_of(late, "a").sum == 3);
}

TEST_CASE("mirror: a cut is decoded as it was encoded, and any change of a byte is detected") {
  const runtime::mirror_cut value{{timestamp{7}, {storage::log_index{1}, storage::log_index{300}}},
                                  {{"mail", storage::shard_id{0}, storage::event_offset{5}},
                                   {"mail", storage::shard_id{1}, storage::event_offset{6}}},
                                  {storage::term_number{2}, storage::term_number{3}}};
  const auto encoded = runtime::encode_cut(value);
  const auto decoded = runtime::decode_cut(encoded).value();
  CHECK(decoded.cut.time == value.cut.time);
  CHECK(decoded.cut.last == value.cut.last);
  CHECK(decoded.cursors == value.cursors);
  CHECK(decoded.terms == value.terms);
  for (std::size_t i = 0; i < encoded.size(); ++i) {
    auto changed = encoded;
    changed[i] = static_cast<char>(~changed[i]);
    CHECK(failure_code(runtime::decode_cut(changed)) == "mirror_cut_corrupt");
    CHECK(failure_code(runtime::decode_cut(bytes_view(encoded).substr(0, i))) == "mirror_cut_corrupt");
  }
}

}  // namespace bv::test
