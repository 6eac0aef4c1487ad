// covers: runtime/read_models/control.cpp
// covers: runtime/read_models/resumptions.cpp
// covers: base/schema/cluster/resumptions.capnp
#include "runtime/read_models/control.hpp"
#include "runtime/shard_of.hpp"
#include "tests/runtime/node_world.hpp"
#include "tests/runtime/sequence_view.hpp"

namespace bv::test {
namespace {

void add_in_turn(node_world& world, int first, int last) {
  for (int i = first; i <= last; ++i) REQUIRE(world.add("c" + std::to_string(i), i).value().has_value());
}

std::string resume_view(node_world& world, std::string_view name, std::optional<runtime::event_position> skip = {}) {
  std::string code;
  world.node->read_models().resume(name, skip, {.source = runtime::origin::node},
                                   [&](const result<void>& stored) { code = stored ? "ok" : stored.error().code; });
  world.run();
  world.advance(std::chrono::seconds{1});
  return code;
}

TEST_CASE("read model: the order survives a restart with a clock that was set back") {
  storage::memory_disk disk(4);
  {
    node_world world(disk);
    world.start({}, {});
    world.advance(std::chrono::hours{1});
    add_in_turn(world, 1, 5);
  }
  node_world world(disk);
  world.start({std::make_shared<sequence_view>()}, {});
  add_in_turn(world, 6, 9);
  world.node->rebuild("sequence");
  world.run();
  CHECK(sequence_of(*world.node) == " 1 2 3 4 5 6 7 8 9");
}

TEST_CASE("read model: a table that was not kept in causal order is rebuilt, once") {
  storage::memory_disk disk(4);
  const auto run_with = [&](runtime::event_order order, int amount) {
    node_world world(disk);
    world.start({std::make_shared<sequence_view>(order)}, {});
    add_in_turn(world, amount, amount);
    world.advance(world.write_delay);
    REQUIRE(world.store.derived->flush());
    return world.store.tables->open("projections").value()->get("sequence").value().value();
  };
  CHECK(run_with(runtime::event_order::causal, 1) == "0 1");
  CHECK(run_with(runtime::event_order::per_entity, 2) == "0 1");
  CHECK(run_with(runtime::event_order::causal, 3) == "1 1");
  CHECK(run_with(runtime::event_order::causal, 4) == "1 1");
}

TEST_CASE("read model: an exception stops it alone, just before the event, until an operator resumes it") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.projections_rest = std::chrono::milliseconds{5};  // all events come in one step
  const auto view = std::make_shared<sequence_view>();
  view->throws_at = 4;
  world.start({view, std::make_shared<sums>()}, {});
  add_in_turn(world, 1, 7);
  world.advance(std::chrono::seconds{1});

  const auto status = world.node->projection_of("sequence")->status();
  REQUIRE(status.stopped_at);
  CHECK(status.stopped_at->entity == "default/counter/c4");
  CHECK(status.failed.find("planted fault") != std::string::npos);
  CHECK(world.row("c7") == "7");
  CHECK(resume_view(world, "sums") == "view_not_stopped");
  CHECK(resume_view(world, "nothing") == "unknown_view");
  CHECK(resume_view(world, "sequence", runtime::event_position{{}, storage::event_offset{99}}) == "view_not_stopped");
  CHECK(resume_view(world, "sequence") == "ok");
  CHECK(sequence_of(*world.node) == " 1 2 3");

  SUBCASE("by a retry after the cause is gone") {
    view->throws_at = -1;
    CHECK(resume_view(world, "sequence") == "ok");
  }
  SUBCASE("by a skip, which holds in rebuilds while the event fails") {
    CHECK(resume_view(world, "sequence", status.stopped_at->position) == "ok");
    for (const int throws_at : {4, -1}) {
      CHECK(sequence_of(*world.node) == " 1 2 3 5 6 7");
      view->throws_at = throws_at;
      world.node->rebuild("sequence");
      world.run();
    }
  }
  CHECK(sequence_of(*world.node) == " 1 2 3 4 5 6 7");
  CHECK(check_running(world.node->projection_of("sequence")->status()));
}

TEST_CASE("read model: rows are served at once, and written after a delay, when full, at a switch and at a stop") {
  storage::memory_disk disk(4);
  node_world world(disk);
  world.unwritten_rows_max = 16;
  world.start({std::make_shared<sums>()}, {});
  std::string table = "sums.0";
  const auto stored = [&] { return world.store.tables->open(table).value()->get("a").value().value_or("none"); };
  world.add("a", 5);
  world.add("a", 6);
  CHECK(world.row("a") == "11");
  CHECK(stored() == "none");

  bool stopped = false;
  SUBCASE("delay") { world.advance(world.write_delay); }
  SUBCASE("request") {
    world.node->flush_read_models([](const result<void>& flushed) { CHECK(flushed.has_value()); });
  }
  SUBCASE("full") { add_in_turn(world, 1, 16); }
  SUBCASE("switch") {
    world.node->rebuild("sums");
    table = "sums.1";
  }
  SUBCASE("stop") {
    world.node->stop([&] { stopped = true; });
  }
  world.run();
  CHECK(stored() == "11");
  if (stopped) world.node.reset();
}

TEST_CASE("read model: it rests longer under sustained load, and only then") {
  using std::chrono::milliseconds;
  storage::memory_disk disk(4);
  node_world world(disk);
  world.projections_rest = milliseconds{5};
  world.start({std::make_shared<sums>()}, {});
  for (int rests = 0; rests < 2; ++rests) world.advance(std::chrono::seconds{1});  // those of the start
  const auto sum_after = [&](int delay_ms) {
    world.advance(milliseconds{delay_ms});
    return world.row("a");
  };
  world.add("a", 1);
  for (int sum = 2; sum <= 9; ++sum) {
    world.add("a", 1);
    REQUIRE(sum_after(5) == std::to_string(sum));
  }
  world.add("a", 1);
  CHECK(sum_after(5) == "9");
  CHECK(sum_after(20) == "10");
  world.advance(milliseconds{25});
  world.add("a", 1);
  world.add("a", 1);
  CHECK(world.row("a") == "11");
  CHECK(sum_after(5) == "12");
}

TEST_CASE("read model: after a crash, the events of unwritten rows are applied again, once") {
  storage::memory_disk disk(4);
  {
    node_world world(disk);
    world.start({std::make_shared<sequence_view>()}, {});
    add_in_turn(world, 1, 3);
    world.advance(world.write_delay);
    add_in_turn(world, 4, 6);
    world.node->abandon([] {});
    world.run();
    world.node.reset();
    CHECK(world.store.tables->open("sequence.0").value()->get("all").value() == " 1 2 3");
    REQUIRE(world.store.derived->flush());
  }
  node_world world(disk);
  world.start({std::make_shared<sequence_view>()}, {});
  CHECK(sequence_of(*world.node) == " 1 2 3 4 5 6");
}

}  // namespace
}  // namespace bv::test
