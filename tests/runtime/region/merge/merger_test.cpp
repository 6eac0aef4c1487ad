// covers: runtime/region/merge/local_decisions.cpp runtime/region/merge/outbox_log.cpp
// covers: runtime/region/merge/importer.cpp runtime/region/merge/outbox_types.cpp
// covers: runtime/region/merge/turn_claims.cpp runtime/region/merge/backlog_importer.cpp
// covers: runtime/region/merge/import_search.cpp runtime/region/merge/outbox_retention.cpp
#include "runtime/region/merge/merger.hpp"

#include <doctest/doctest.h>

#include "runtime/cluster/ephemeral_channel.hpp"
#include "runtime/mirror/pending_topic.hpp"
#include "runtime/region/merge/backlog.hpp"
#include "runtime/region/merge/backlog_importer.hpp"
#include "runtime/region/merge/turn_claims.hpp"
#include "tests/runtime/region/merge/merge_world.hpp"

namespace bv::test {

TEST_CASE_FIXTURE(merge_world, "merger: a follower accepts and shows a mergeable command without the primary") {
  add(east, "a", 2);
  copy(east, west.host);
  int announced = 0;
  const auto subscription = local.node->ephemeral().subscribe(runtime::pending_topic, [&](auto, auto) { ++announced; });
  const auto accepted = write(west, counter::add{5});
  REQUIRE(accepted);
  CHECK(accepted->version == 2);
  CHECK(accepted->events == std::vector<std::uint16_t>{0});
  CHECK(greatest_at(west) == "5");
  CHECK(row_of(west.host, "a") == "2");  // this read model has not opted in
  CHECK(sum_at(west) == 7);
  CHECK(announced == 1);  // the sibling still waits for the cause
  CHECK(west.merger->pending() == 1);

  CHECK(failure_code(write(west, counter::add{-8})) == "below_zero");
  CHECK(write(west, counter::add{-7}));
  CHECK(west.host.node->rebuild("amounts"));
  CHECK(greatest_at(west) == "5");
}

TEST_CASE_FIXTURE(merge_world, "merger: an import keeps the caller, and counts once at every step") {
  REQUIRE(write(west, counter::add{5}));
  add(east, "a", 2);
  const auto respond = execute(west);
  CHECK(sum_at(west) == 7);  // the mirror has it, and the outbox has not been told
  respond();
  CHECK(sum_at(west) == 7);
  CHECK(west.merger->pending() == 0);
  const auto imported = east.node->events().history(counter_key("a"), 1, 1).value().at(0);
  CHECK(imported.principal == "ann");
  CHECK(imported.correlation == "c 1");

  CHECK(sum_at(sibling) == 5);  // its mirror is behind, so it keeps the event
  execute(sibling)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{2, 5});
  CHECK(sum_at(sibling) == 7);
  CHECK(sibling.merger->pending() == 0);
}

TEST_CASE_FIXTURE(merge_world, "merger: imports are pipelined, and keep their order when one is lost") {
  for (const int amount : {1, 2, 3}) REQUIRE(write(west, counter::add{amount}));
  CHECK(west.primary.waiting.size() == 3);
  execute(west, 1)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{1});
  CHECK(west.merger->pending() == 2);
  execute(west)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{1, 2, 3});
  CHECK(west.merger->pending() == 0);
}

TEST_CASE_FIXTURE(merge_world, "merger: a retry gets the first response, even if it would now be rejected") {
  REQUIRE(write(west, counter::add{5}, "first"));
  CHECK(write(sibling, counter::add{5}, "first").value().repeated);
  CHECK(failure_code(write(west, counter::add{6}, "first")) == "command_id_reused");
  CHECK(failure_code(write(west, counter::remind_at{beginning}, "first")) == "command_id_reused");  // not forwarded
  REQUIRE(write(west, counter::take{4}, "second"));
  CHECK(write(west, counter::take{4}, "second").value().repeated);
  CHECK(failure_code(write(west, counter::take{4}, "third")) == "not_there_now");
  CHECK(sum_at(west) == 1);
}

TEST_CASE_FIXTURE(merge_world, "merger: concurrent commands on two nodes are decided one after the other") {
  REQUIRE(write(west, counter::add{10}));
  int accepted = 0, answered = 0;
  for (int i = 0; i < 16; ++i)
    (i % 2 == 0 ? west : sibling).merger->entities().ask(request_of(counter::take{1}), [&](const auto& response) {
      ++answered;
      accepted += response ? 1 : 0;
    });
  run_until([&] { return answered == 16; });
  CHECK(accepted == 10);
  CHECK(sum_at(sibling) == 0);
}

TEST_CASE_FIXTURE(merge_world, "merger: an older command's claim holds others back until it is released or expires") {
  using runtime::region::turn_claims;
  turn_claims other(local.node->ephemeral(), local.clock, {[](const auto& action) { action(); }, {}});
  const auto wait_behind_claim = [&](bool released) {
    const auto began = time.now();
    other.claim(counter_key("a"), began);
    if (released) other.release(counter_key("a"), began);
    REQUIRE(write(west, counter::add{1}));
    return time.now() - began;
  };
  CHECK(wait_behind_claim(false) >= turn_claims::claim_lifetime);
  CHECK(wait_behind_claim(true) < turn_claims::claim_lifetime);
}

TEST_CASE_FIXTURE(merge_world, "merger: what cannot be merged goes to the primary") {
  auto conditional = request_of(counter::add{1});
  conditional.expected_version = 0;
  for (const auto& request : {request_of(counter::touch{}), request_of(counter::remind_at{beginning}), conditional})
    west.merger->entities().ask(request, [](const auto& /*response*/) {});
  pass(std::chrono::milliseconds{100});
  CHECK(west.primary.waiting.size() == 3);
  CHECK(west.merger->pending() == 0);
}

TEST_CASE_FIXTURE(merge_world, "merger: an event waits for its causes, but not for long") {
  add(east, "a", 2);
  copy(east, west.host);
  REQUIRE(write(west, counter::add{5}));
  pass(std::chrono::milliseconds{500});
  CHECK(greatest_at(sibling) == "none");
  pass(std::chrono::seconds{1});
  CHECK(greatest_at(sibling) == "5");
}

TEST_CASE_FIXTURE(merge_world, "merger: a command does not wait for the causes of later events") {
  const auto write_after_new_cut = [&] {
    add(east, "a", 1);
    copy(east, west.host);
    REQUIRE(write(west, counter::add{1}));
  };
  write_after_new_cut();
  const auto first_cut = stage(east, sibling.host);
  auto request = request_of(counter::add{1});
  request.entity = counter_key("b");
  bool accepted = false;
  sibling.merger->entities().ask(request, [&](const auto& response) { accepted = response.has_value(); });
  pass(std::chrono::milliseconds{20});
  write_after_new_cut();
  REQUIRE(commit(sibling.host, first_cut));
  pass(std::chrono::milliseconds{100});
  CHECK(west.merger->pending() == 3);
  copy(east, sibling.host);  // the response waits until the sibling can show its own event
  run_until([&] { return accepted; });
}

TEST_CASE_FIXTURE(merge_world, "merger: a restarted node continues with the unconfirmed events") {
  REQUIRE(write(west, counter::add{1}));
  execute(west)();
  REQUIRE(write(west, counter::add{5}));
  stop_merger(west);
  CHECK(failure_code(write(west, counter::add{9})) == "stopping");
  crash(west.host);
  start_follower(west);
  CHECK(sum_at(west) == 6);
  CHECK(greatest_at(west) == "5");
  CHECK(west.primary.waiting.size() == 1);
}

TEST_CASE_FIXTURE(merge_world, "merger: a new primary imports what is left of the outbox, once") {
  const auto before = west.host.mirror().applied().time;
  REQUIRE(write(west, counter::add{1}));
  execute(west)();
  REQUIRE(write(west, counter::add{2}));
  const auto left = runtime::region::read_outbox(*local.store.log, west.host.mirror().applied().time).value();
  REQUIRE(left.size() == 1);
  CHECK(left[0].correlation == "c 1");

  runtime::memory_cell backlog;
  const auto past_older_cut = runtime::region::read_outbox(*local.store.log, before).value();
  REQUIRE(past_older_cut.size() == 2);
  REQUIRE(runtime::region::add_to_backlog(backlog, past_older_cut));
  runtime::region::merger primary(actors.system(), east.clock, backlog, {.notes = [](const runtime::note&) {}});
  primary.start(*east.node, *east.store.log, nullptr, east.node->entities());
  run_until([&] { return runtime::region::read_backlog(backlog).value().empty(); });
  CHECK(amounts_in_east() == std::vector<std::int64_t>{1, 2});
  CHECK(await([&](auto done) { primary.stop([done] { done({}); }); }));
}

TEST_CASE_FIXTURE(merge_world, "merger: a confirmation by a node that is behind does not hide an import from its cut") {
  REQUIRE(write(west, counter::add{1}));
  execute(west)();
  REQUIRE(write(sibling, counter::add{2}));
  for (const auto& held : std::exchange(sibling.primary.waiting, {}))
    held.second(failure(error_kind::not_found, "entity_deleted", "it was deleted"));
  pass(std::chrono::milliseconds{200});
  CHECK(runtime::region::read_outbox(*local.store.log, sibling.host.mirror().applied().time).value().size() == 2);
}

TEST_CASE_FIXTURE(merge_world, "merger: a rejected import is set aside durably, and later ones proceed") {
  stop_merger(sibling);
  for (const int amount : {1, 2}) REQUIRE(write(west, counter::add{amount}));
  execute(west, 0, not_mergeable)();
  execute(west)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{2});
  CHECK(notes.find("set aside: not_mergeable") != std::string::npos);
  CHECK(west.merger->pending() == 1);

  stop_merger(west);
  crash(west.host);
  start_follower(west);
  execute(west, 0, not_mergeable)();
  CHECK(west.merger->pending() == 1);
  pass(std::chrono::seconds{1});
  CHECK(west.primary.waiting.empty());
  pass(runtime::region::backlog_importer::rejected_retry_delay);
  for (int round = 0; round < 2; ++round) execute(west)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{2, 1});
  CHECK(west.merger->pending() == 0);
  CHECK(runtime::region::read_backlog(west.backlog).value().empty());
}

TEST_CASE_FIXTURE(merge_world, "merger: a rejected import stays in the outbox if the backlog cannot take it") {
  stop_merger(west);
  crash(west.host);
  REQUIRE(west.backlog.write("corrupt"));
  start_follower(west);
  REQUIRE(write(west, counter::add{1}));
  execute(west, 0, not_mergeable)();
  CHECK(west.backlog.read().value() == "corrupt");
  execute(west)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{1});
}

TEST_CASE_FIXTURE(merge_world, "merger: an import is not repeated after the primary has forgotten its ID") {
  REQUIRE(write(west, counter::add{1}));
  static_cast<void>(execute(west));  // the response is lost
  REQUIRE(write(west, counter::add{1}));
  make_east_forget_ids();
  stop_merger(west);
  crash(west.host);
  start_follower(west);
  for (int round = 0; round < 2; ++round) execute(west)();
  CHECK(amounts_in_east() == std::vector<std::int64_t>{1, 1});
  CHECK(west.merger->pending() == 0);
}

TEST_CASE_FIXTURE(merge_world, "merger: the outbox drops a record once the mirror has it, and keeps its command ID") {
  REQUIRE(write(west, counter::add{1}, "first"));
  pass(4 * retention.way_back);
  CHECK(events_in_outbox() == 1);
  for (int round = 0; round < 2; ++round) execute(west)();  // the first attempt has expired
  REQUIRE(write(west, counter::add{2}));
  run_until([&] { return events_in_outbox() < 2; });
  pass(4 * retention.way_back);
  CHECK(events_in_outbox() == 1);
  CHECK(write(west, counter::add{1}, "first").value().repeated);
  CHECK(runtime::region::read_outbox(*local.store.log, {}).value().size() == 1);

  stop_merger(sibling);
  crash(sibling.host);
  start_follower(sibling);
  CHECK(sum_at(sibling) == 3);
}

}  // namespace bv::test
