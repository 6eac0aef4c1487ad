// covers: runtime/remote_log/reader.cpp runtime/remote_log/source.cpp
// covers: runtime/region/follow/follow_status.cpp
// covers: runtime/region/follow/follower.cpp runtime/region/follow/forwarding_gateway.cpp
#include "runtime/region/follow/log_exchange.hpp"

#include <doctest/doctest.h>

#include <map>

#include "runtime/remote_log/reader.hpp"
#include "runtime/remote_log/stream.hpp"
#include "tests/runtime/mirror/mirror_world.hpp"

namespace bv::test {
namespace {

namespace log_frames = runtime::remote_log::frames;
using runtime::region::follow_state;
using std::chrono::milliseconds;
using std::chrono::seconds;

/// A single primary and two follower nodes, with a constant delay between all of them.
struct exchange_world : mirror_world {
  static constexpr milliseconds delay{80};

  ~exchange_world() {
    while (!exchanges.empty()) leave(members[exchanges.begin()->first - 1]);
  }

  void join(member& joining, bool rejects_writes = false) {
    const auto send = [this, from = joining.id](runtime::node_id to, const bytes& frame) {
      log_frames::content content;
      REQUIRE(log_frames::decode(frame, content));
      if (!drops(content))
        time.after(delay, [this, from, to, frame] {
          if (exchanges.contains(to.value)) exchanges[to.value]->on_frame(runtime::node_id{from}, frame);
        });
      return true;
    };
    exchanges[joining.id] = std::make_unique<runtime::region::log_exchange>(
        actors.system(), *joining.node, joining.clock,
        runtime::region::exchange_options{.name = std::to_string(joining.id),
                                          .seed = ++starts << 32U,
                                          .send = send,
                                          .rejects_writes = rejects_writes});
    exchanges[joining.id]->start();
  }
  void leave(const member& leaving) {
    CHECK(await([&](auto done) { exchanges[leaving.id]->stop([done] { done({}); }); }));
    exchanges.erase(leaving.id);
    for (const auto& [id, other] : exchanges) other->on_link_down(runtime::node_id{leaving.id});
    tell_standings();
  }
  void start_pair(bool rejects_writes = false) {
    start_alone(east);
    start_mirror(west);
    join(east);
    join(west, rejects_writes);
    run_to(west, follow_state::following);
  }

  void tell_standings() {
    for (const auto& [id, receiver] : exchanges) {
      std::vector<runtime::region::follow_peer> peers;
      for (const auto& [other, sender] : exchanges)
        if (const auto told = sender->status(); other != id)
          peers.push_back({runtime::node_id{other}, std::to_string(other), told.state == follow_state::not_following,
                           true, "https://east", false, other == east.id ? restore_epoch : 0, told.state,
                           told.reaches_primary, told.closed});
      receiver->set_peers(std::move(peers));
    }
  }
  void run_for(duration span) {
    for (const auto until = time.now() + span; time.now() < until; pass(milliseconds{50})) tell_standings();
  }
  void run_to(const member& follower, follow_state state) {
    for (int i = 0; i < 400 && status(follower).state != state; ++i) run_for(milliseconds{50});
    REQUIRE(to_string(status(follower).state) == to_string(state));
  }
  runtime::region::follow_status status(const member& asked) { return exchanges.at(asked.id)->status(); }

  result<runtime::receipt> forward(const counter::command& command,
                                   const runtime::caller& from = {.principal = "ann"}) {
    return await<runtime::receipt>([&](auto done) {
      exchanges[west.id]->forwarding().ask(
          {.entity = counter_key("a"), .command = counter::contract::encode(command), .from = from}, done);
    });
  }

  std::uint64_t restore_epoch = 0;  ///< of east
  member &east = add_member(), &west = add_member(), &sibling = add_member();
  std::map<std::uint64_t, std::unique_ptr<runtime::region::log_exchange>> exchanges;
  std::function<bool(const log_frames::content&)> drops = [](const auto&) { return false; };
};

std::size_t batch_bytes_in(const log_frames::content& frame) {
  std::size_t size_bytes = 0;
  if (const auto* const update = std::get_if<log_frames::update>(&frame))
    for (const auto& page : update->pages)
      for (const auto& batch : page.batches) size_bytes += batch.size();
  return size_bytes;
}

}  // namespace

TEST_CASE_FIXTURE(exchange_world, "log exchange: the lag ignores clock skew and idleness, and grows in a partition") {
  east.clock.set({.ahead_by = -std::chrono::hours{1}});
  start_pair();
  add(east, "a", 5);
  run_for(seconds{5});
  CHECK(state_of(west, "a").sum == 5);
  CHECK(status(west).lag >= delay);
  CHECK(status(west).lag < milliseconds{300});

  drops = [](const auto&) { return true; };
  add(east, "a", 1);
  run_for(seconds{10});
  CHECK(status(west).lag >= seconds{10});
  CHECK(status(west).problem.value_or(error{}).code == "log_stream_lost");
  CHECK(status(east).lag == std::nullopt);

  drops = [](const auto&) { return false; };
  run_to(west, follow_state::following);
  CHECK(state_of(west, "a").sum == 6);
  CHECK_FALSE(status(west).problem);
}

TEST_CASE_FIXTURE(exchange_world, "log exchange: after a lost update, the follower resumes from what it has staged") {
  start_pair();
  int pages = 0;
  drops = [&](const auto& frame) { return batch_bytes_in(frame) > 0 && ++pages == 1; };
  add(east, "a", 1);
  run_for(seconds{2});
  CHECK(pages == 2);
  CHECK(state_of(west, "a").sum == 1);
}

TEST_CASE_FIXTURE(exchange_world, "log exchange: a source sends one window without credit, and the primary continues") {
  start_alone(east);
  start_mirror(west);
  constexpr std::size_t batch_bytes = std::size_t{128} << 10, batches = 40;
  const runtime::caller padded{.principal = "ann", .correlation = std::string(batch_bytes, 'x')};
  for (std::size_t i = 0; i < batches; ++i)
    REQUIRE(await<runtime::receipt>([&](auto done) {
      east.node->entities().ask(
          {.entity = counter_key("a"), .command = counter::contract::encode(counter::add{1}), .from = padded}, done);
    }));
  std::size_t sent_bytes = 0;
  bool credited = false;
  drops = [&](const auto& frame) {
    sent_bytes += batch_bytes_in(frame);
    return !credited && std::holds_alternative<log_frames::credit>(frame);
  };
  join(east);
  join(west);
  run_for(seconds{2});
  CHECK(sent_bytes >= runtime::remote_log::window_bytes);
  CHECK(sent_bytes < runtime::remote_log::window_bytes + 2 * batch_bytes);
  CHECK(status(west).state == follow_state::catching_up);
  add(east, "a", 1);

  credited = true;
  run_for(seconds{2});
  CHECK(state_of(west, "a").sum == batches + 1);
  CHECK(sent_bytes < (batches + 1) * batch_bytes);
}

TEST_CASE_FIXTURE(exchange_world, "log exchange: a stream waits while the updates of an earlier one arrive") {
  start_mirror(west);
  const runtime::node_id source{east.id};
  auto now = time.now();
  runtime::remote_log::reader reader(west.mirror(), {storage::shard_id{0}}, 1,
                                     {.send = [](runtime::node_id, const log_frames::content&) { return true; },
                                      .post = {},
                                      .now = [&now] { return now; }},
                                     {.ended = [](runtime::node_id, const error&) {}, .progressed = {}});
  reader.open(source);
  reader.open(source);
  log_frames::update earlier;
  earlier.stream = 1;
  for (int i = 0; i < 3; ++i) {
    now = now + runtime::remote_log::silence_max / 2;
    reader.on_frame(source, earlier);
    reader.tick();
  }
  CHECK(reader.source().value == source.value);
  now = now + runtime::remote_log::silence_max;
  reader.tick();
  CHECK(reader.source().value == 0);
}

TEST_CASE_FIXTURE(exchange_world, "log exchange: a primary with another history is rejected") {
  start_pair();
  add(east, "a", 1);
  run_for(seconds{1});
  leave(east);
  start_alone(sibling);
  SUBCASE("shorter") { add(sibling, "b", 7); }
  SUBCASE("longer") {
    add(sibling, "a", 7);
    add(sibling, "a", 7);
  }
  const auto positions = west.mirror().positions();
  join(sibling);
  run_to(west, follow_state::diverged);
  CHECK(status(west).problem.value_or(error{}).code == "region_history_differs");
  CHECK_FALSE(status(west).reaches_primary);
  CHECK(west.mirror().positions() == positions);

  leave(sibling);
  join(east);
  run_to(west, follow_state::following);
}

TEST_CASE_FIXTURE(exchange_world, "log exchange: the primary serves one stream, and detached siblings reach one cut") {
  start_pair();
  start_mirror(sibling);
  join(sibling);
  run_for(seconds{2});
  add(east, "a", 1);
  run_for(seconds{1});
  CHECK(status(sibling).source == "2");
  CHECK(status(east).streams_served == 1);
  CHECK(state_of(sibling, "a").sum == 1);
  CHECK(status(sibling).lag >= 2 * delay);
  CHECK(status(sibling).lag < milliseconds{500});

  leave(sibling);
  add(east, "a", 1);
  run_for(seconds{1});
  join(sibling);
  for (const auto* const node : {&west, &sibling}) exchanges[node->id]->detach(true);
  add(east, "a", 1);
  run_for(seconds{2});
  for (auto* const node : {&west, &sibling}) {
    CHECK(status(*node).detached);
    CHECK(state_of(*node, "a").sum == 2);
  }
}

TEST_CASE_FIXTURE(exchange_world, "log exchange: the follower gets the subscription cursors of an idle primary") {
  struct acknowledging final : runtime::event_handler {
    [[nodiscard]] std::string name() const override { return "mail"; }
    [[nodiscard]] std::vector<runtime::event_interest> interests() const override { return {{"counter"}}; }
    void handle(const runtime::logged_event&, runtime::gateway&, std::function<void(result<void>)> done) override {
      done({});
    }
  };
  handlers = {std::make_shared<acknowledging>()};
  start_pair();
  run_for(seconds{5});
  add(east, "a", 1);
  run_for(seconds{3});
  CHECK(std::ranges::any_of(west.mirror().applied_with_cursors().cursors, [](const storage::stored_cursor& cursor) {
    return cursor.subscription == "mail" && cursor.offset.value == 1;
  }));
}

TEST_CASE_FIXTURE(exchange_world, "forwarding: a client of the follower reads its own writes") {
  start_pair();
  const auto began = time.now();
  CHECK(forward(counter::add{3}).value().version == 1);
  CHECK(time.now() - began < 2 * delay + milliseconds{40});
  CHECK(state_of(west, "a").sum == 3);
  CHECK(failure_code(forward(counter::take{9})) == failure_code(ask(east, "a", counter::take{9})));
  CHECK(failure_code(forward(counter::add{1}, {})) == "caller_unknown");

  add(east, "a", 1);
  const auto awaited = await<runtime::entity_view>(
      [&](auto done) { exchanges[west.id]->forwarding().view({.entity = counter_key("a"), .at_least = 2}, done); });
  CHECK(awaited.value().version == 2);
  CHECK(state_of(west, "a").sum == 4);
}

TEST_CASE_FIXTURE(exchange_world, "forwarding: each failure says whether the command took effect") {
  start_pair();
  drops = [](const auto& frame) { return std::holds_alternative<log_frames::update>(frame); };
  CHECK(failure_code(forward(counter::add{1})) == "mirror_behind");
  drops = [](const auto& frame) { return std::holds_alternative<log_frames::response>(frame); };
  CHECK(failure_code(forward(counter::add{1})) == "deadline_passed");
  time.after(seconds{1}, [&] { exchanges[west.id]->on_link_down(runtime::node_id{east.id}); });
  CHECK(failure_code(forward(counter::add{1})) == "link_lost");
  leave(east);
  run_for(milliseconds{50});
  const auto unreachable = forward(counter::add{1});
  REQUIRE(failure_code(unreachable) == "primary_unreachable");
  CHECK(unreachable.error().context == "https://east");
  CHECK(state_of(east, "a").sum == 3);
}

TEST_CASE_FIXTURE(exchange_world, "forwarding: a restored primary gets no write before the logs are compared") {
  start_pair();
  leave(east);
  restore_epoch = 7;
  drops = [](const auto& frame) { return std::holds_alternative<log_frames::open>(frame); };
  join(east);
  run_for(seconds{1});
  CHECK(failure_code(forward(counter::add{1})) == "primary_unreachable");
  drops = [](const auto&) { return false; };
  run_for(seconds{5});
  CHECK(forward(counter::add{1}).value().version == 1);
}

TEST_CASE_FIXTURE(exchange_world, "forwarding: a stop fails a request that waits for its cut") {
  start_pair();
  drops = [](const auto& frame) { return std::holds_alternative<log_frames::update>(frame); };
  const auto began = time.now();
  time.after(seconds{1}, [&] { exchanges[west.id]->stop([] {}); });
  CHECK(failure_code(forward(counter::add{1})) == "mirror_behind");
  CHECK(time.now() - began < seconds{2});
}

TEST_CASE_FIXTURE(exchange_world, "forwarding: a follower that rejects writes still forwards the node's own") {
  start_pair(true);
  const auto rejected = forward(counter::add{1});
  REQUIRE(failure_code(rejected) == "region_read_only");
  CHECK(rejected.error().context == "https://east");
  CHECK(forward(counter::add{2}, {.source = runtime::origin::node}));
  CHECK(state_of(east, "a").sum == 2);
}

}  // namespace bv::test
