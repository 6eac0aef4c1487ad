// Rules that throw, that keep their timer due, and that change between two starts.
// covers: runtime/shards/shard_revisions.cpp runtime/shards/rule_revisions.cpp
#include <doctest/doctest.h>

#include <algorithm>
#include <limits>
#include <set>
#include <stdexcept>

#include "runtime/user_code.hpp"
#include "tests/runtime/shard_world.hpp"

namespace bv::test::editable {

using namespace std::chrono_literals;

/// The "source code" of the rules below. The counter's sum counts holds, and each timer command frees one.
struct rules_source {
  std::uint64_t revision = 0;
  std::int64_t factor = 1;
  bool has_timer = true;
  duration delay{};   ///< from remind_at to the timer
  duration period{};  ///< each firing moves remind_at by this much
  bool frees = true;
  std::string throws_in;  ///< the function that throws if it meets the number 13
  std::function<void()> on_call;
};
rules_source source;

struct state : counter::state {};
struct contract : counter::contract {
  using state_type = state;
};

void throw_if(std::string_view function, std::int64_t number) {
  if (source.on_call) source.on_call();
  if (source.throws_in == function && number == 13) throw std::runtime_error("unlucky");
}

result<std::vector<counter::event>> decide(const state& now, const counter::command& cmd, const runtime::context&) {
  using events = std::vector<counter::event>;
  if (const auto* add = std::get_if<counter::add>(&cmd)) {
    throw_if("decide", now.sum + add->amount);
    return events{counter::added{add->amount}};
  }
  if (const auto* set = std::get_if<counter::remind_at>(&cmd)) return events{counter::reminder_set{set->at}};
  return source.frees ? events{counter::reminded{}} : events{};
}

void evolve(state& now, const counter::event& event) {
  if (const auto* added = std::get_if<counter::added>(&event)) {
    now.sum += added->amount * source.factor;
  } else if (const auto* set = std::get_if<counter::reminder_set>(&event)) {
    now.remind_at = set->at;
  } else {
    --now.sum;
    now.remind_at = now.remind_at + source.period;
  }
  throw_if("evolve", now.sum);
}

std::optional<runtime::wake_up_at<counter::command>> wake_up(const state& now) {
  throw_if("wake_up", now.sum);
  if (!source.has_timer || now.sum == 0) return std::nullopt;
  return runtime::wake_up_at<counter::command>{now.remind_at + source.delay, counter::remind{}};
}

/// Takes its revision from the source, so that a restart of one world can run other rules.
class type final : public runtime::aggregate_type {
  using held = runtime::entity_state;

 public:
  type() { source = {}; }
  std::uint64_t revision() const override { return source.revision; }
  const schema::aggregate_contract& contract() const override { return rules_.contract(); }
  std::unique_ptr<held> create() const override { return rules_.create(); }
  result<std::vector<runtime::encoded_event>> handle(held& now, bytes_view cmd,
                                                     const runtime::context& ctx) const override {
    return rules_.handle(now, cmd, ctx);
  }
  result<void> replay(held& now, bytes_view event) const override { return rules_.replay(now, event); }
  bytes encode(const held& now) const override { return rules_.encode(now); }
  result<std::unique_ptr<held>> decode(bytes_view data) const override { return rules_.decode(data); }
  timestamp wake_at(const held& now) const override { return rules_.wake_at(now); }
  bytes wake_command(const held& now) const override { return rules_.wake_command(now); }

 private:
  const runtime::typed_aggregate<editable::contract> rules_;
};

struct fixture {
  shard_world world{{}, std::make_shared<type>(), {{"other", make_counter()}}};

  void hold(const std::string& id, std::int64_t count, timestamp until) {
    world.send(id, counter::remind_at{until});
    for (; count > 0; count -= 1000) world.send(id, counter::add{std::min<std::int64_t>(count, 1000)});
    world.settle();
  }
  void restart() {
    world.flush();
    world.crash_and_restart();
  }
  timestamp in(duration delay) const { return world.time.now() + delay; }
  std::uint64_t firings() const { return world.measured.wake_ups.value(); }
  auto notes_with(std::string_view text) const {
    return std::ranges::count_if(world.noted, [&](const auto& line) { return line.find(text) != line.npos; });
  }
};

TEST_CASE_FIXTURE(fixture, "timers: a timer fires for as long as it is due, whatever its instant") {
  const auto first = timestamp{std::numeric_limits<std::int64_t>::min()};
  for (const auto at : {in(1s), in(-1h), timestamp{0}, timestamp{1}, timestamp{2}, timestamp{-1}, first})
    for (const bool restarted : {false, true}) {
      CAPTURE(at.ns);
      hold("a", 3, at);
      if (restarted) world.crash_and_restart();
      world.settle();
      world.advance(1s);
      CHECK(world.sum_of("a") == 0);
    }
  CHECK(firings() == 42);
  hold("a", 1, timestamp{std::numeric_limits<std::int64_t>::max()});
  world.advance(1h);
  CHECK(firings() == 42);
  CHECK(world.noted.empty());
}

TEST_CASE_FIXTURE(fixture, "timers: a timer that stays due fires in bursts with growing pauses") {
  hold("a", 2500, in(0s));
  world.advance(999ms);
  CHECK(firings() == 1000);
  CHECK(notes_with("still due after 1000 firings") == 1);
  world.advance(2s);
  CHECK(firings() == 2000);
  world.advance(1ms);
  CHECK(world.sum_of("a") == 0);
}

TEST_CASE_FIXTURE(fixture, "timers: a periodic timer catches up without a pause") {
  source.period = 1s;
  hold("a", 2500, in(-1h));
  world.advance(1ms);
  CHECK(firings() == 2500);
}

TEST_CASE_FIXTURE(fixture, "timers: a timer command without events is logged and repeated each minute") {
  source.frees = false;
  hold("a", 1, in(0s));
  world.advance(150s);
  CHECK(firings() == 3);
  CHECK(notes_with("produced no event") == 3);
}

TEST_CASE_FIXTURE(fixture, "timers: an entity that always has uncommitted records is woken") {
  hold("a", 1, in(1s));
  for (int turn = 0; turn < 30; ++turn) {
    world.send("a", counter::add{0});
    world.advance_without_disk(50ms);
    world.settle();
  }
  CHECK(firings() == 1);
}

TEST_CASE_FIXTURE(fixture, "timers: a timer outlasts failing rules, with a backoff") {
  SUBCASE("its command fails") { hold("a", 14, in(1s)), source.throws_in = "evolve"; }
  SUBCASE("its entity cannot be loaded") { hold("a", 13, in(1s)), source.throws_in = "evolve"; }
  SUBCASE("it cannot be computed") { hold("a", 13, in(1s)), source.throws_in = "wake_up"; }
  restart();
  world.advance(10min);
  CHECK(notes_with("unlucky") >= 9);
  CHECK(notes_with("unlucky") <= 15);
  source.throws_in.clear();
  world.advance(1min);
  CHECK(world.sum_of("a") == 0);
}

TEST_CASE_FIXTURE(fixture, "rules: an exception fails one command and leaves no trace in the entity") {
  for (const std::string function : {"decide", "evolve", "wake_up"})
    for (const bool restarted : {false, true}) {
      const auto id = function + (restarted ? "-cold" : "-live");
      CAPTURE(id);
      hold(id, 1, in(1h));
      if (restarted) restart();
      source.throws_in = function;
      const auto before = world.send(id, counter::add{2}), failed = world.send(id, counter::add{10}, "c1");
      const auto again = world.send(id, counter::add{10}), after = world.send(id, counter::add{4});
      CHECK(world.sum_of(id) == 7);
      CHECK(receipt_of(after).version == receipt_of(before).version + 1);
      CHECK(error_of(again).kind == error_kind::internal);
      CHECK(describe(error_of(failed)) ==
            "handler_failed: command add of default/counter/" + id + " threw an exception");
      CHECK(notes_with(id + " threw an exception (unlucky)") == 1);
      world.send(id, counter::add{10}, "c1");
      CHECK(world.sum_of(id) == 17);
    }
}

TEST_CASE_FIXTURE(fixture, "rules: a call that hangs is known by its entity and command") {
  std::set<std::string> named;
  source.on_call = [&] {
    runtime::hang_detector detector;
    for (runtime::hang_detector::instant now; now.time_since_epoch() <= 5s; now += 1s)
      for (const auto& name : detector.sample(now)) named.insert(name);
  };
  world.send("a", counter::add{1});
  world.settle();
  restart();
  world.settle();
  source.on_call = nullptr;
  CHECK(named == std::set<std::string>{"command add of default/counter/a", "evolve of default/counter/a version 1",
                                       "wake_up of default/counter/a", "command remind of default/counter/a"});
}

TEST_CASE_FIXTURE(fixture, "rules: requests that wait for a discarded entity are answered when the shard ends") {
  source.throws_in = "evolve";
  world.send("a", counter::add{1});
  world.send("a", counter::add{12});
  const auto waiting = world.send("a", counter::add{1});
  SUBCASE("it steps down") { world.shard().step_down({error_kind::timeout, "leadership_lost", ""}); }
  SUBCASE("its disk fails") { world.shard().on_failed({error_kind::unavailable, "disk_failed", ""}); }
  SUBCASE("it stops") {
    world.shard().stop([] {});
  }
  world.settle();
  CHECK(waiting->has_value());
  CHECK(world.shard().idle());
}

TEST_CASE_FIXTURE(fixture, "revisions: only the revision that took a snapshot uses it") {
  source.factor = 2;
  source.has_timer = false;
  for (int i = 0; i < 12; ++i) world.send("a", counter::add{1}, "c" + std::to_string(i)), world.settle();
  source.factor = 1;
  restart();
  CHECK(world.sum_of("a") == 22);
  source.revision = 1;
  restart();
  CHECK(world.sum_of("a") == 12);
  CHECK(receipt_of(world.send("a", counter::add{1}, "c0")).repeated);
}

TEST_CASE_FIXTURE(fixture, "revisions: untouched entities of all tenants get their new timers, once") {
  SUBCASE("an earlier timer") { source.delay = 720h; }
  SUBCASE("a first timer") { source.has_timer = false; }
  for (int i = 0; i < 600; ++i)
    for (const auto* name : {"counter", "other"})
      for (const auto& cmd :
           {counter::command(counter::remind_at{in(name[0] == 'c' ? 0h : 720h)}), counter::command(counter::add{1})})
        world.ask({.entity = entity_key::trusted(i % 2 == 0 ? "acme" : "zeta", name, std::to_string(i)),
                   .command = counter::contract::encode(cmd),
                   .deadline = in(10s)},
                  [](const auto&) {});
  world.settle();
  source = {};
  source.revision = 1;
  source.delay = 1h;
  const auto loaded = world.measured.entities_loaded.value();
  world.crash_and_restart();
  world.work_in_background();
  CHECK(world.recoveries_waiting() == 8);
  world.settle();
  world.advance(2s);
  CHECK(notes_with("recomputed 600 entities") == 1);
  CHECK(world.measured.entities_live.value() == 0);

  // Nothing derived was ever flushed, so this start knows only the log.
  const auto batches = world.committed_offsets.size();
  world.crash_and_restart();
  world.advance(59min);
  CHECK(world.measured.entities_loaded.value() == loaded + 600);
  CHECK(world.committed_offsets.size() == batches);
  world.advance(1min);
  CHECK(firings() == 600);
}

TEST_CASE_FIXTURE(fixture, "revisions: a return to the old rules corrects what an interrupted change has stored") {
  source.revision = 1;
  source.delay = 720h;
  restart();
  world.send("a", counter::remind_at{in(1min)});
  world.send("a", counter::add{1});
  while (world.disk.commit() > 0) world.run_mail();
  source = {};
  restart();
  world.advance(1min);
  CHECK(firings() == 1);
}

TEST_CASE_FIXTURE(fixture, "revisions: an entity that cannot be loaded delays no other and is retried") {
  source.has_timer = false;
  hold("a", 13, in(0s));
  hold("b", 1, in(0s));
  source = {};
  source.revision = 1;
  source.throws_in = "evolve";
  restart();
  world.settle();
  world.advance(5s);
  CHECK(firings() == 1);
  CHECK(notes_with("recomputed") == 0);
  source.throws_in.clear();
  world.advance(5s);
  CHECK(firings() == 14);
  CHECK(notes_with("recomputed 2 entities") == 1);
}

TEST_CASE_FIXTURE(fixture, "revisions: a history that does not fit in memory is visited whole and in order") {
  for (int i = 0; i < 20; ++i) world.send(i % 3 == 0 ? "b" : "a", counter::add{0}), world.settle();
  for (const std::size_t held_bytes_max : {0U, 500U, 1U << 20}) {
    std::vector<std::uint64_t> visited;
    const auto visit = [&](const storage::log_entry& batch) -> result<void> {
      visited.push_back(batch.index.value);
      return {};
    };
    REQUIRE(storage::visit_history(*world.store().log, only_shard, counter_key("a"), storage::log_index{20},
                                   storage::log_index{3}, visit, nullptr, held_bytes_max));
    CHECK(visited == std::vector<std::uint64_t>{5, 6, 8, 9, 11, 12, 14, 15, 17, 18, 20});
  }
}

}  // namespace bv::test::editable
