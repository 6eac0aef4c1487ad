// covers: protocols/connector/outbound/lag.cpp
#include "protocols/connector/outbound/outgoing_connector.hpp"

#include "runtime/log/retention.hpp"
#include "tests/protocols/connector/connector_world.hpp"

namespace bv::connector::test {
namespace {

const sink_status refused{sink_state::failed, "broker_unreachable", "connection refused"};

auto always(verdict result) {
  return [result](const message&) { return result; };
}

/// Commits events while the node, the leadership and the broker fail. Returns each event's predecessor, by ID.
std::map<std::string, std::string> commit_under_faults(connector_world& world) {
  auto& random = world.random;
  const auto entities = 1 + random.below(200);
  std::map<std::string, std::string> predecessors;
  std::map<std::size_t, std::string> last;
  for (int step = 0; step < 80; ++step) {
    for (auto burst = random.below(random.below(8) == 0 ? 200 : 6); burst > 0; --burst) {
      const auto entity = random.below(entities), kind = random.below(10);
      const auto id = world.commit(entity, kind != 0, kind == 1 ? "acme" : "default");
      if (kind > 1) predecessors[id] = std::exchange(last[entity], id);
    }
    world.pass(duration{random.below(std::array<duration, 3>{12ms, 2s, 2min}[random.below(3)].count())});
    const auto fault = random.below(24);
    if (fault < 3) world.start();
    if (fault == 3 || fault == 4) world.set_broker(refused);
    if (fault == 5) world.set_broker({sink_state::unavailable, "blocked", "the disk is full"});
    if (fault >= 6 && fault < 11) world.set_broker({});
    if (fault >= 11 && fault < 15) world.set_leader(fault != 11);
    if (fault == 15) world.tell(model::pause{});
    if (fault >= 16 && fault < 19) world.tell(model::resume{});
  }
  return predecessors;
}

}  // namespace

TEST_CASE("outgoing connector: under faults every event arrives, and first deliveries are in order per entity") {
  for (std::uint64_t seed = 1; seed <= 30; ++seed) {
    CAPTURE(seed);
    connector_world world(seed);
    const bool keeps_order = seed % 3 != 0;
    world.declared.limits = {keeps_order, 1 + world.random.below(300)};
    // Only a sink that has one message of an entity at a time keeps order when single events fail.
    if (!keeps_order)
      world.judge = [&](const message&) { return world.random.below(20) == 0 ? verdict::retry : verdict::delivered; };
    world.start();
    world.pass(1s);
    world.commands_fail_percent = 10;
    const auto predecessors = commit_under_faults(world);
    world.commands_fail_percent = 0;
    world.set_leader(true);
    world.set_broker({});
    world.tell(model::resume{});
    world.pass(48h);

    std::set<std::string> seen{""};
    for (const auto& delivery : world.received) {
      REQUIRE(seen.contains(predecessors.at(delivery.id)));
      seen.insert(delivery.id);
    }
    CHECK(seen.size() == predecessors.size() + 1);
    CHECK(world.in_flight_peak <= world.declared.limits.window_messages);
    CHECK(world.is_idle());
    CHECK(world.row().lag_events == 0);
    CHECK_FALSE(world.state.problem.has_value());
  }
}

TEST_CASE("outgoing connector: under faults and rejections every event arrives or is a dead letter") {
  for (std::uint64_t seed = 1; seed <= 15; ++seed) {
    CAPTURE(seed);
    connector_world world(seed);
    world.declared.limits.window_messages = 1 + world.random.below(300);
    world.judge = [&](const message&) {
      return std::array{verdict::retry, verdict::rejected, verdict::delivered}[std::min(world.random.below(8), 2UL)];
    };
    world.start();
    const auto committed = commit_under_faults(world);
    world.set_leader(true);
    world.set_broker({});
    world.tell(model::resume{});
    world.pass(96h);
    const auto ids = world.ids();
    for (const auto& [id, predecessor] : committed) REQUIRE((ids.contains(id) || world.state.dead_letters.find(id)));
    CHECK(world.is_idle());
  }
}

TEST_CASE("outgoing connector: a busy entity fills the window") {
  connector_world world;
  world.declared.limits.window_messages = 100;
  for (int i = 0; i < 1000; ++i) world.commit(1);
  world.start();
  world.pass(60ms);
  CHECK(world.received.size() == 1000);
  CHECK(world.in_flight_peak == 100);

  connector_world small;
  small.declared.limits.window_bytes = 1;
  for (std::size_t i = 0; i < 10; ++i) small.commit(i);
  small.start();
  small.pass(1s);
  CHECK(small.received.size() == 10);
  CHECK(small.in_flight_peak == 1);
}

TEST_CASE("outgoing connector: it starts at the node's start or at the beginning, and selects by tenant") {
  for (const bool everything : {false, true}) {
    connector_world world;
    const auto old = world.commit(1);
    world.pass(1h);
    world.host.started_at = world.now;
    const auto early = world.commit(1), foreign = world.commit(1, true, "acme");
    world.pass(1s);
    if (everything) world.declared.settings = {.events = {"*"}, .start = start_position::beginning, .tenant = "*"};
    world.start();
    world.pass(2s);
    CHECK(world.ids() == (everything ? event_ids{old, early, foreign} : event_ids{early}));
  }
  const connector_world world;
  CHECK(declaration_of({.settings = {.events = {"bv_connector"}}}, world.contracts).error().code == "unknown_event");
}

TEST_CASE("outgoing connector: an outage of days costs two events and two log lines, and shows as lag") {
  connector_world world;
  world.start();
  world.pass(2s);
  const auto stored_before = world.stored_events;
  const auto committed_at = world.now;
  world.set_broker(refused);
  for (std::size_t i = 0; i < 500; ++i) world.commit(i % 7);
  world.pass(72h);
  CHECK(world.stored_events == stored_before + 1);
  CHECK(world.sinks_made < 72 * 3600 / 5);
  CHECK(world.task->figures().failing);
  CHECK(world.row().problem->message == "connection refused");
  CHECK(world.row().lag_events >= 500);
  CHECK(world.row().oldest_pending_at == committed_at);

  world.start();  // the next leader neither hides the problem nor reports it again
  world.pass(1min);
  CHECK(world.stored_events == stored_before + 1);
  world.log_lines.clear();
  world.set_broker({});
  world.pass(12s);
  CHECK(world.received.size() == 500);
  CHECK(world.log_lines == text_list{"a connector has recovered"});
  CHECK_FALSE(world.state.problem.has_value());
  const auto turns = world.turns;
  world.pass(72h);
  CHECK(world.turns == turns);
}

TEST_CASE("outgoing connector: a problem that keeps changing is stored ever more rarely") {
  connector_world world;
  world.start();
  for (int i = 0; i < 3600; ++i) {
    world.set_broker({sink_state::unavailable, i % 2 == 0 ? "timeout" : "broker_unreachable", ""});
    world.pass(1s);
  }
  CHECK(world.stored_events < 20);
  CHECK(world.log_lines.size() < 20);
}

TEST_CASE("outgoing connector: a broker that never responds becomes a problem") {
  connector_world world;
  world.set_broker({sink_state::connecting});
  world.start();
  world.pass(29s);
  CHECK_FALSE(world.state.problem.has_value());
  world.pass(2s);
  CHECK(world.row().problem.value().code == "delivery_stalled");
  CHECK(world.row().problem.value().message.starts_with("the destination"));
}

TEST_CASE("outgoing connector: a pause completes what is in flight, disconnects and repeats nothing") {
  connector_world world;
  world.start();
  const auto before = world.commit(1);
  world.pass(1ms);
  world.tell(model::pause{});
  const auto after = world.commit(1);
  world.pass(1h);
  CHECK(world.ids() == event_ids{before});
  CHECK_FALSE(world.is_connected());
  world.tell(model::resume{});
  world.pass(2s);
  CHECK(world.ids() == event_ids{before, after});
}

TEST_CASE("outgoing connector: a retry holds back the later events of its entity only") {
  connector_world world;
  world.start();
  const auto bad = world.commit(1);
  world.judge = [&](const message& sent) { return sent.id == bad ? verdict::retry : verdict::delivered; };
  world.pass(10ms);
  const auto later = world.commit(1), other = world.commit(2);
  world.pass(27h);
  CHECK(world.ids() == event_ids{other});
  CHECK(world.row().retrying == 1);
  world.pass(4h);
  CHECK(world.ids() == event_ids{other, later});
  CHECK(world.state.dead_letters.front().id == bad);
}

TEST_CASE("outgoing connector: when a whole window fails, the stored retries stay bounded and nothing is lost") {
  connector_world world;
  world.judge = always(verdict::retry);
  for (std::size_t i = 0; i < 900; ++i) world.commit(i % 300);
  world.start();
  world.pass(1h);
  CHECK(world.state.live.retries.size() == retries_max);
  world.judge = always(verdict::delivered);
  world.pass(6min);
  const auto ids = world.ids();
  CHECK(std::set(ids.begin(), ids.end()).size() == 900);
  CHECK(world.is_idle());
}

TEST_CASE("outgoing connector: it stops when the dead letters are full, and continues after their replay") {
  connector_world world;
  world.judge = always(verdict::rejected);
  for (std::size_t i = 0; i < 1500; ++i) world.commit(i % 40);
  world.start();
  world.pass(1h);
  REQUIRE(world.state.dead_letters.size() == dead_letters_max);
  CHECK(world.state.dead_letters.front().reason == "too large");
  CHECK(world.row().problem.value().code == "dead_letters_full");
  CHECK(world.is_idle());

  world.judge = always(verdict::delivered);
  world.tell(model::replay_dead_letters{});
  world.pass(5s);
  const auto ids = world.ids();
  CHECK(std::set(ids.begin(), ids.end()).size() == 1500);
  CHECK(world.state.dead_letters.empty());
  CHECK_FALSE(world.state.problem.has_value());
}

TEST_CASE("outgoing connector: a replay sends the selected dead letters, or its window") {
  connector_world world;
  world.judge = always(verdict::rejected);
  world.start();
  const auto first = world.commit(1), second = world.commit(1), third = world.commit(1);
  world.pass(1min);
  world.judge = always(verdict::delivered);
  world.tell(model::replay_dead_letters{text_list{second}});
  world.pass(1min);
  CHECK(world.ids() == event_ids{second});
  CHECK(world.row().dead_letters == 2);

  const auto since = world.now;
  const auto cursor = world.state.live.cursor, fourth = world.commit(2);
  world.pass(1min);
  for (const auto& window : {model::replay{.after = cursor}, model::replay{.since = since}}) {
    world.tell(window);
    world.pass(1min);
  }
  CHECK(world.ids(1) == event_ids{fourth, fourth, fourth});
  world.tell(model::replay{.before = since, .from_beginning = true});
  world.pass(1min);
  CHECK(world.ids(4) == event_ids{first, second, third});
  CHECK(world.state.dead_letters.empty());
}

TEST_CASE("outgoing connector: a cursor ahead of this node waits, and one from before a restore moves back") {
  for (const bool restored : {false, true}) {
    connector_world world;
    world.tell(model::declare{declaration_of(world.declared, world.contracts).value()});
    const runtime::log_cursor ahead{std::vector(world.log.shard_count(), storage::event_offset{10})};
    world.tell(model::report{.round = world.state.round, .live = {to_text(ahead)}});
    if (restored) world.log.restore(77);
    world.start();
    world.pass(1s);
    std::size_t beyond_cursor = 0;
    for (int i = 0; i < 20; ++i) beyond_cursor += std::stoi(world.commit(1).substr(2)) > 10 ? 1 : 0;
    world.pass(2s);
    CHECK(world.received.size() == (restored ? 20 : beyond_cursor));
    CHECK(runtime::parse_cursor(world.state.live.cursor).value().epoch == world.log.epoch());
  }
}

TEST_CASE("outgoing connector: retention waits for all events of its types, which it passes and reports") {
  connector_world world;
  const auto passed = [&] {
    const auto hold = world.list.projection->holds(*world.list.rows, world.now).value().at(0);
    return runtime::follower_of(hold, world.log).value().passed;
  };
  world.start();
  world.pass(1s);
  for (const bool other_tenant : {false, true}) {
    const auto before = ends_of(world.log).offsets;
    world.commit(1, other_tenant, other_tenant ? "acme" : "default");
    CHECK(passed() == before);
    world.pass(2s);
    CHECK(passed() == ends_of(world.log).offsets);
  }
  world.tell(model::pause{});
  const auto paused_at = ends_of(world.log).offsets;
  world.commit(1);
  world.pass(1h);
  CHECK(passed() == paused_at);
  world.tell(model::resume{});
  world.pass(2s);
  CHECK(passed() == ends_of(world.log).offsets);
}

TEST_CASE("outgoing connector: an event that keeps failing the sink does not repeat those behind it") {
  connector_world world;
  for (std::size_t i = 0; i < 30; ++i) world.commit(i);
  world.pass(1s);
  world.unroutable = world.commit(5);
  world.start();
  for (std::size_t i = 0; i < 1000; ++i) {
    world.commit(i % 30);
    world.pass(i < 500 ? 0s : 1s);
  }
  const auto received = world.received.size();
  world.pass(1h);
  CHECK(world.received.size() == received);
  CHECK(received < 2000);
  CHECK(world.row().problem.value().code == "unroutable");

  world.unroutable.clear();
  world.pass(11s);
  const auto ids = world.ids();
  CHECK(std::set(ids.begin(), ids.end()).size() == 1031);
}

TEST_CASE("outgoing connector: dropped events are a loss, unless it was asked for the oldest retained ones") {
  connector_world world;
  world.declared.settings.start = start_position::beginning;
  world.commit(1);
  world.pass(1h);
  world.log.kept_since = world.now;
  world.start();
  world.pass(2s);
  world.tell(model::replay{.from_beginning = true});
  world.pass(2s);
  CHECK(world.state.last_loss.empty());

  world.task.reset();
  world.commit(1);
  world.pass(1h);
  world.log.kept_since = world.now;
  world.start();
  world.pass(2s);
  CHECK(world.log_lines == text_list{"events_lost"});
}

TEST_CASE("outgoing connector: it warns when a replay cannot send a dead letter that its filter now excludes") {
  connector_world world;
  world.judge = always(verdict::rejected);
  world.commit(1);
  world.start();
  world.pass(2s);
  world.declared.settings.events = {"note.folded"};
  world.start();
  world.pass(2s);
  world.tell(model::replay_dead_letters{});
  world.pass(2s);
  CHECK(world.log_lines == text_list{"dead_letter_excluded"});
  CHECK(world.row().dead_letters == 1);
}

}  // namespace bv::connector::test
