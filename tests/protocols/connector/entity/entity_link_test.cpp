// covers: protocols/connector/entity/incoming_status.cpp protocols/connector/entity/undeclared_watch.cpp
// covers: protocols/connector/entity/position_channel.cpp
#include "protocols/connector/entity/entity_link.hpp"

#include "protocols/connector/entity/incoming_status.hpp"
#include "tests/protocols/connector/connector_world.hpp"

namespace bv::connector::test {

TEST_CASE("outgoing connector: a leader without it in its config marks it, and the next one continues") {
  connector_world world;
  world.start();
  world.commit(1);
  world.pass(2s);
  world.task = std::make_unique<undeclared_watch>(world.host, *world.list_query, std::set<std::string>{}, world.wake);
  world.set_leader(false);
  const auto meanwhile = world.commit(1);
  world.pass(1min);
  CHECK(world.state.undeclared_at == timestamp{});
  world.set_leader(true);
  world.pass(1min);
  CHECK(world.log_lines == text_list{"connector_undeclared"});

  world.host.started_at = world.now;
  world.start();
  world.pass(2s);
  CHECK(world.state.undeclared_at == timestamp{});
  CHECK(world.ids(1) == event_ids{meanwhile});
}

TEST_CASE("incoming status: it passes on a pause, and stores counters and its own problem") {
  connector_world world;
  const auto channel = std::make_shared<incoming_channel>();
  int consumer_wakes = 0;
  world.task = std::make_unique<incoming_status>(
      world.host, incoming_declaration{world.declared.id, "topic in", [&] { ++consumer_wakes; }}, channel, world.wake);
  CHECK(channel->paused());
  world.set_leader(false);
  world.pass(1ms);
  CHECK_FALSE(channel->paused());
  for (std::uint64_t i = 1; i <= 300; ++i) {
    channel->update({i, i / 100}, std::nullopt);
    world.pass(10ms);
  }
  world.pass(1s);
  CHECK(world.state.delivered == 300);
  CHECK(world.state.failed == 3);
  CHECK(world.stored_events <= 5);

  world.tell(model::set_problem{model::bv_connector_problem{"timeout", "", "node-2"}});
  channel->update({300, 3}, error{error_kind::unavailable, "topic_missing", "no topic \xff"});
  world.pass(1min);
  CHECK(world.row().problem.value().node == "node-2");
  world.tell(model::resume{});
  world.pass(1s);
  CHECK(world.row().problem.value().message == "no topic ?");
  channel->update({300, 3}, std::nullopt);
  world.tell(model::pause{});
  world.pass(1s);
  CHECK_FALSE(world.state.problem.has_value());
  CHECK(channel->paused());
  CHECK(consumer_wakes == 2);
  CHECK(world.is_idle());
}

TEST_CASE("incoming status: it stores positions once the cluster is upgraded, and passes on reads and seeks") {
  connector_world world;
  bool is_upgraded = false;
  world.host.can_store_positions = [&] { return is_upgraded; };
  const auto channel = std::make_shared<incoming_channel>();
  auto& positions = channel->positions();
  world.task = std::make_unique<incoming_status>(world.host, incoming_declaration{world.declared.id, "topic in", {}},
                                                 channel, world.wake);
  positions.request_table();
  world.pass(1min);
  REQUIRE(positions.table());
  CHECK_FALSE(positions.can_store());
  is_upgraded = true;
  world.pass(1s);
  REQUIRE(positions.can_store());

  world.commands_fail_percent = 100;
  positions.store({{.id = "in/0", .offset = 7}});
  world.pass(5s);
  CHECK(positions.is_storing());
  world.commands_fail_percent = 0;
  world.pass(2s);
  CHECK_FALSE(positions.is_storing());

  world.tell(model::store_positions{{{.id = "in/0", .offset = 9}}});  // another node
  positions.request_table();
  CHECK_FALSE(positions.table());
  world.pass(1ms);
  CHECK(positions.table()->find("in/0")->offset == 9);
  world.tell(model::seek{.partition = "in/0", .to = "2"});
  world.pass(1ms);
  CHECK(positions.table()->find("in/0")->offset == 2);
  CHECK(world.is_idle());
}

TEST_CASE("incoming status: it logs the first dead letter at once, and later ones ever more rarely") {
  connector_world world;
  const auto channel = std::make_shared<incoming_channel>();
  world.task = std::make_unique<incoming_status>(world.host, incoming_declaration{world.declared.id, "topic in", {}},
                                                 channel, world.wake);
  std::uint64_t stored = 0, logged = 0;
  world.host.log = [&](std::string_view, const std::string&, const error* why) {
    world.log_lines.push_back(why->code);
    logged += std::stoull(why->message);
  };
  const auto store = [&](const char* code, duration then_pass) {
    channel->update({0, ++stored, code}, std::nullopt);
    world.pass(then_pass);
  };
  store("missing_field", 1ms);
  CHECK(world.log_lines == text_list{"missing_field"});
  for (int i = 0; i < 600; ++i) store("out_of_stock", 1s);
  world.pass(1h);
  CHECK(world.log_lines.size() == 11);
  CHECK(logged == stored);
  CHECK(world.is_idle());

  for (int i = 0; i < 2; ++i) store("wrong_type", 2s);
  CHECK(logged == stored);
}

}  // namespace bv::connector::test
