// covers: protocols/connector/domain/views/connector_list.cpp
#include "protocols/connector/domain/contracts/connector.hpp"

#include "include/bitvelocity/testing.hpp"
#include "protocols/connector/domain/contracts/bv_connectors.hpp"
#include "protocols/connector/domain/views/connector_list.hpp"
#include "protocols/connectors_aggregates.hpp"
#include "runtime/upgrading.hpp"
#include "tests/runtime/common/read_model.hpp"

namespace bv::connectors::connector {
namespace {

using namespace std::chrono_literals;
using test::start;
using id_list = std::vector<std::string>;

const declaration orders_out{bv_connector_direction::outgoing, "topic orders", {"order"}, "default", {{"order", {}}}};

std::string cursor_text(std::uint64_t first, std::uint64_t second) {
  return to_text(runtime::log_cursor{{storage::event_offset{first}, storage::event_offset{second}}});
}

struct connector_story : test::scenario<contract> {
  connector_story() : scenario(make_connector(), "kafka.orders") {}

  connector_story& with_dead_letters() {
    const report first{.live = {cursor_text(9, 9)}, .dead_letters = {{"0-3"}, {"1-4"}}};
    given({declared{orders_out, start}, progressed{first}});
    return *this;
  }
};

}  // namespace

TEST_CASE("connector: only the leader changes a declaration, and the start stays") {
  connector_story story;
  auto changed = orders_out;
  changed.target = "topic sales";
  story.when(pause{}).rejected("connector_unknown", error_kind::not_found);
  story.when(declare{orders_out, start, true}).then({declared{orders_out, start}});
  story.when(declare{orders_out, start + 1h, false}).without_effect();
  story.when(declare{changed, start + 1h, true}).without_effect();
  story.when(declare{changed, start + 1h, false}).then({declared{changed, start}});
}

TEST_CASE("connector: it is not created while a node of version 0.2 could have to read it") {
  connector_story story;
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "5");
  story.when(declare{orders_out, start, true}).rejected("cluster_upgrading", error_kind::unavailable);
}

TEST_CASE("connector: it keeps its position while it is undeclared, and loses it only when it is removed") {
  connector_story story;
  story.with_dead_letters().when(remove{}).rejected("connector_declared");
  story.when(undeclare{}).then({undeclared{start}});
  story.at(start + 1h).when(undeclare{}).without_effect();
  story.when(declare{orders_out, start + 1h, false}).then({declared{orders_out, start}});
  CHECK(story.current_state().live.cursor == cursor_text(9, 9));
  CHECK(story.current_state().undeclared_at == timestamp{});

  story.when(undeclare{}).when(remove{}).then({removed{}});
  story.when(resume{}).rejected("connector_unknown", error_kind::not_found);
  story.when(declare{orders_out, start + 2h, true}).then({declared{orders_out, start + 2h}});
  CHECK(story.current_state().live.cursor.empty());
  CHECK(story.current_state().dead_letters.empty());
}

TEST_CASE("connector: a report counts once, and not after a replay has started") {
  connector_story story;
  const report next{.round = story.with_dead_letters().current_state().round, .delivered = 5};
  story.when(next).then({progressed{next}});
  story.when(next).rejected("report_stale");
  story.when(replay{.from_beginning = true}).then({replay_started{replay_window{}}});
  story.when(report{.round = next.round + 1}).rejected("report_stale");
  CHECK(story.current_state().delivered == 5);
}

TEST_CASE("connector: a replay needs a valid window, and does not replace another") {
  connector_story story;
  story.with_dead_letters().when(replay{}).rejected("replay_unbounded", error_kind::invalid);
  story.when(replay{.since = start, .before = start}).rejected("window_empty", error_kind::invalid);
  story.when(replay{.since = start + std::chrono::days{365}}).rejected("window_empty", error_kind::invalid);
  story.when(replay{.after = "?"}).rejected("bad_cursor", error_kind::invalid);
  const auto of_one_shard = to_text(runtime::log_cursor{{storage::event_offset{1}}});
  story.when(replay{.after = of_one_shard}).rejected("bad_cursor", error_kind::invalid);
  story.when(replay{.after = cursor_text(1, 2)}).then({replay_started{{cursor_text(1, 2)}}});
  story.when(replay_dead_letters{}).rejected("replay_running");
  story.when(cancel_replay{}).then({replay_cancelled{}});
  story.when(cancel_replay{}).without_effect();
}

TEST_CASE("connector: dead letters are selected by ID, or all together") {
  connector_story story;
  story.with_dead_letters();
  story.when(discard_dead_letters{id_list{"0-3", "0-4"}}).rejected("dead_letter_unknown", error_kind::not_found);
  story.when(discard_dead_letters{id_list{"0-3"}}).then({dead_letters_discarded{{"0-3"}}});
  story.when(discard_dead_letters{}).then({dead_letters_discarded{{"1-4"}}});
  story.when(replay_dead_letters{}).without_effect();

  connector_story incoming;
  incoming.given({declared{{.direction = bv_connector_direction::incoming}, {}}});
  incoming.when(replay{.from_beginning = true}).rejected("connector_incoming");
  incoming.when(discard_dead_letters{}).rejected("connector_incoming");
}

TEST_CASE("connector: a partition's position only advances, except by a seek, which outdates earlier reports") {
  connector_story story;
  story.given({declared{{.direction = bv_connector_direction::incoming}, {}}});
  const partition at_10{.id = "t/0", .offset = 10}, at_20{.id = "t/0", .offset = 20};
  story.when(store_positions{{at_20}}).then({positions_stored{{at_20}}});
  story.when(store_positions{{at_20}}).without_effect();
  story.when(store_positions{{at_10}}).without_effect();
  story.when(seek{.partition = "t/0", .to = "5"})
      .then({positions_moved{{{.id = "t/0", .offset = 5, .epoch = 1, .last_offset = -1}}}});
  story.when(store_positions{{at_20}}).without_effect();
  story.when(seek{.partition = "t/1", .to = "end"}).rejected("partition_unknown", error_kind::not_found);
}

TEST_CASE("connector: a seek without a partition resumes the stopped ones, where a node then finds that offset") {
  connector_story story;
  const partition running{.id = "t/0", .offset = 10};
  partition stopped{.id = "t/1", .offset = 10};
  story.given({declared{{.direction = bv_connector_direction::incoming}, {}}, positions_stored{{running, stopped}}});
  story.when(seek{.to = "oldest"}).rejected("partition_unknown", error_kind::not_found);
  stopped.stop = partition_stop{.reason = "truncated"};
  story.when(store_positions{{stopped}}).then({positions_stored{{stopped}}});
  story.when(seek{.to = "3"}).rejected("partition_required", error_kind::invalid);
  const partition moved{.id = "t/1", .offset = 10, .start = partition_start::oldest, .epoch = 1, .last_offset = -1};
  story.when(seek{.to = "oldest"}).then({positions_moved{{moved}}});
  const partition found{.id = "t/1", .offset = 0, .epoch = 1};
  story.when(store_positions{{found}}).then({positions_stored{{found}}});
}

TEST_CASE("connector: positions are not stored while a node of version 0.3 could have to read them") {
  connector_story story;
  story.given({declared{{.direction = bv_connector_direction::incoming}, {}}});
  story.facts().put(std::string(runtime::settings_name), std::string(runtime::feature_level_row), "6");
  story.when(store_positions{{{.id = "t/0"}}}).rejected("cluster_upgrading", error_kind::unavailable);
  story.when(seek{.to = "end"}).rejected("cluster_upgrading", error_kind::unavailable);
}

TEST_CASE("connector list: it holds events from the first that may still be sent, but not forever if undeclared") {
  test::read_model list{make_connector_list()};
  const auto see = [&](const event& change) { list.see<contract>("bv_connector", "kafka.orders", change); };
  const auto held_after = [&](timestamp now = start) {
    const auto holds = list.projection->holds(*list.rows, now).value();
    return holds.empty() ? "nothing" : holds.front().after;
  };
  see(declared{orders_out, start});
  CHECK(held_after().empty());
  see(progressed{{.live = {cursor_text(20, 30)}}});
  see(paused{});
  CHECK(held_after() == cursor_text(20, 30));
  see(progressed{{.live = {cursor_text(20, 30), "", {{.shard = 1, .offset = 25}}}, .dead_letters = {{"0-7-99"}}}});
  CHECK(held_after() == cursor_text(6, 24));
  see(replay_started{replay_window{}});
  CHECK(held_after().empty());
  see(progressed{{.live = {cursor_text(20, 30)}, .replayed = progress{cursor_text(10, 11)}, .recovered = {"0-7-99"}}});
  CHECK(held_after() == cursor_text(10, 11));

  see(undeclared{start});
  CHECK(held_after(start + 167h) == cursor_text(10, 11));
  CHECK(held_after(start + 168h) == "nothing");
  const auto query = make_list_connectors(list.rows);
  const auto rows = [&] {
    return test::ask<bv_connectors::bv_connector_list>(*query, bv_connectors::list_bv_connectors{}).value().items;
  };
  CHECK(rows().at(0).status == bv_connectors::bv_connector_status::undeclared);
  see(removed{});
  CHECK(held_after() == "nothing");
  CHECK(rows().empty());
}

}  // namespace bv::connectors::connector
