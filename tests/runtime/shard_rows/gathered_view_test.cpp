// covers: runtime/shard_rows/fetched_rows.cpp runtime/shard_rows/row_request.cpp runtime/shard_rows/row_service.cpp
// covers: runtime/shard_rows/served_shards.cpp runtime/shard_rows/table_shards.cpp runtime/shard_rows/tagged_rows.cpp
#include "runtime/common/listing.hpp"
#include "runtime/random.hpp"
#include "runtime/shard_rows/row_request.hpp"
#include "tests/runtime/shard_rows/rows_world.hpp"

namespace bv::test {
namespace {

TEST_CASE("per-shard rows: any range has the rows of one table, in both directions and from any node") {
  for (const std::size_t untagged_count : {0, 1, 3})
    for (const bool may_wait : {false, true}) {
      rows_world world;
      world.may_wait = may_wait;
      world.write_many(400);
      world.start(untagged_count);
      const auto all = world.all_expected();
      runtime::random_source random(untagged_count);
      for (int i = 0; i < 200; ++i) {
        const auto first = random.below(all.size()), last = first + 1 + random.below(all.size() - first);
        const auto node = random.below(4), count = 1 + random.below(120), count_expected = random.below(20);
        const bool reverse = random.below(2) == 0;
        rows_world::row_list wanted(all.data() + first, all.data() + last);
        if (reverse) std::ranges::reverse(wanted);
        wanted.resize(std::min<std::size_t>(wanted.size(), count));
        const auto until = last == all.size() ? bytes() : all[last].first;
        REQUIRE(world.scan(node, all[first].first, until, reverse, count, count_expected).value() == wanted);
        const auto& view = *world.nodes[node].served;
        REQUIRE(world.run([&] { return view.get(all[first].first); }).value() == all[first].second);
        REQUIRE(world.run([&] { return view.get(all[first].first + "x"); }).value() == std::nullopt);
      }
    }
}

TEST_CASE("per-shard rows: a list with its rows costs one call to each node, a long one two, and a routed key one") {
  rows_world world;
  world.write_many(150);
  world.start();
  const auto& view = *world.nodes[3].served;
  std::size_t count = 50;
  const auto list = [&]() -> result<std::size_t> {
    BV_ASSIGN(const auto entries, common::read_index(view, {"i/"}, std::nullopt, count));
    for (const auto& entry : entries) {
      BV_ASSIGN(const auto row, view.get("r/" + entry.value));
      CHECK(row == world.expected.at("r/" + entry.value));
    }
    return entries.size();
  };
  CHECK(world.run(list).value() == 50);
  CHECK(std::exchange(world.calls, 0) == 2);
  count = 140;
  CHECK(world.run(list).value() == 140);
  CHECK(world.calls == 4);
  for (int i = 0; i < 20; ++i) {
    const auto id = "n" + std::to_string(i);
    const bool is_here = world.nodes[3].holds(runtime::shard_of(entity_key::trusted("default", "note", id), 8));
    world.calls = 0;
    CHECK(world.run([&] { return view.get("r/" + id); }).value().has_value());
    CHECK(world.calls == (is_here ? 0 : 1));
  }
}

TEST_CASE("per-shard rows: a consistent read waits for the replica's table, and a stale one does not") {
  rows_world world;
  world.start();
  world.write_many(40);
  world.nodes[3].catch_up();
  CHECK(world.all_rows(3, false).value().size() == world.nodes[3].stored_row_count());
  CHECK(world.all_rows(3, true).value() == world.all_expected());
}

TEST_CASE("per-shard rows: without a replica of one shard a read fails, even if the query ignores the error") {
  rows_world world;
  world.write_many(40);
  world.start();
  world.nodes[0].is_up = false;
  CHECK(world.all_rows(3).value() == world.all_expected());
  world.nodes[1].is_up = false;
  CHECK(world.all_rows(3).error().code == "shard_unavailable");
  world.may_wait = true;
  const auto careless = [&]() -> result<bool> { return world.nodes[3].served->get("i/none").has_value(); };
  CHECK(world.run(careless).error().code == "shard_unavailable");
}

TEST_CASE("per-shard rows: a shard that moves is served only when complete, and its old rows are removed") {
  rows_world world;
  world.write_many(3000);
  world.start();
  auto& from = world.nodes[0];
  auto& to = world.nodes[3];
  const auto rows_before = from.stored_row_count() + to.stored_row_count(), from_before = from.stored_row_count();
  REQUIRE((from.held.contains(0) && !to.held.contains(0)));
  to.held.insert(0);
  from.held.erase(0);
  for (int step = 0; step < 6; ++step) {
    from.step();
    to.step();
    if (step == 3) to.open();
    for (std::size_t node = 0; node < 4; ++node) REQUIRE(world.all_rows(node, false).value() == world.all_expected());
  }
  world.nodes[1].is_up = false;
  CHECK(world.all_rows(2, false).error().code == "projection_not_ready");
  to.catch_up();
  CHECK(world.all_rows(2).value() == world.all_expected());
  CHECK(from.stored_row_count() < from_before);
  CHECK(from.stored_row_count() + to.stored_row_count() == rows_before);

  world.write_many(10);
  from.held.insert(0);
  from.catch_up();
  CHECK(from.stored_row_count() == from_before);
  CHECK(world.all_rows(0).value() == world.all_expected());
}

TEST_CASE("per-shard rows: a reader that began before a shard left fails instead of missing its rows") {
  rows_world world;
  world.write_many(40);
  world.start();
  const auto before = world.nodes[0].served->source();
  world.nodes[0].held.erase(0);
  world.nodes[0].catch_up();
  const auto scanned = world.run([&] { return before->scan("a", {}, false, 0, [](auto, auto) { return true; }); });
  CHECK(scanned.error().code == "projection_not_ready");
}

TEST_CASE("per-shard rows: the second shard that writes a key stops the read model") {
  rows_world world;
  for (int i = 0; i < 20; ++i) world.write("n" + std::to_string(i), "shared");
  auto& node = world.nodes.emplace_back(world, std::set<std::uint16_t>{0, 1, 2, 3, 4, 5, 6, 7}, true);
  auto outcome = node.step();
  while (outcome.more && !outcome.failed) outcome = node.step();
  CHECK(outcome.failed.value().second.code == "row_of_other_shard");
  CHECK(outcome.failed.value().second.message.find("'all'") != std::string::npos);
}

TEST_CASE("per-shard rows: events that change nothing are not read again, unless their shard has left") {
  rows_world world;
  world.write_many(40);
  for (int i = 0; i < 6000; ++i) world.write("n" + std::to_string(i), "ignored");
  auto& node = world.nodes.emplace_back(world, std::set<std::uint16_t>{0, 1, 2, 3, 4, 5, 6, 7}, true);
  node.catch_up();
  const auto through = node.track->through();
  REQUIRE(node.track->flush());
  for (int i = 0; i < 6000; ++i) world.write("n" + std::to_string(i), "ignored");
  node.catch_up();
  node.open();
  CHECK(node.track->through() > through);

  node.held.erase(0);
  node.catch_up();
  node.open();
  node.held.insert(0);
  node.catch_up();
  CHECK(world.all_rows(0).value() == world.all_expected());
}

TEST_CASE("per-shard rows: a truncated message is an error") {
  const runtime::row_request request{.model = {}, .shards = {1, 2}, .keys = {{"key", 2}}, .from = "a", .count = 3};
  const auto message = runtime::encode_row_request(request, request.shards);
  CHECK(runtime::decode_row_request(message).value() == request);
  CHECK(runtime::decode_row_request(message.substr(0, message.size() - 2)).error().code == "malformed_message");
  CHECK(runtime::decode_row_response("\1").error().code == "malformed_message");
}

}  // namespace
}  // namespace bv::test
