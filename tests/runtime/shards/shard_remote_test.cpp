// covers: runtime/entities/remote_type.cpp runtime/shards/remote_handlers.cpp
#include <doctest/doctest.h>

#include <algorithm>

#include "runtime/entities/remote_type.hpp"
#include "runtime/refusal.hpp"
#include "tests/runtime/shard_world.hpp"

using namespace bv;
using namespace bv::test;
using namespace std::chrono_literals;

namespace {

/// The counter's rules behind a handler that answers when it is told to.
class remote_counter final : public runtime::remote_type {
 public:
  remote_counter() : remote_type("of-counters", counter::contract::encode(counter::state{}), true) {}

  const schema::aggregate_contract& contract() const override { return rules_->contract(); }

  void ask(decision question, outcome_handler done) const override {
    auto state = *rules_->decode(question.state);
    const known_facts none;
    auto events = rules_->handle(
        *state, question.command,
        {question.now, question.self, question.version, question.principal, question.command_id, 0, none});
    asked.push_back({events ? outcome(*state, *events) : failure(events.error()), std::move(done)});
  }
  void ask(evolution question, outcome_handler done) const override {
    auto state = *rules_->decode(question.state);
    for (const auto& event : question.events) REQUIRE(rules_->replay(*state, event));
    evolved.emplace_back(question.version, question.events.size());
    asked.push_back({outcome(*state, {}), std::move(done)});
  }

  struct question {
    result<runtime::remote_outcome> right;
    outcome_handler done;
  };
  mutable std::deque<question> asked;
  mutable std::vector<std::pair<std::uint64_t, std::size_t>> evolved;  ///< from a version, by so many events

 private:
  result<runtime::remote_outcome> outcome(const runtime::entity_state& state,
                                          std::vector<runtime::encoded_event> events) const {
    const auto at = rules_->wake_at(state);
    return runtime::remote_outcome{std::move(events), rules_->encode(state), at,
                                   at == timestamp{} ? bytes{} : rules_->wake_command(state)};
  }

  const std::shared_ptr<const runtime::aggregate_type> rules_ = make_counter();
};

const error handler_away{error_kind::unavailable, "handler_unavailable", "it does not answer", "at port 7", 1000};
const error handler_lies{error_kind::internal, "handler_answer_invalid", "it can't be used", "events[0]"};

/// Its counters are remote; those of the type `near` are not.
struct remote_world {
  explicit remote_world(runtime::limits bounds = {}) : at(bounds, handler, {{"near", make_counter()}}) {}

  std::size_t asked() const { return handler->asked.size(); }
  void answer_one(std::optional<error> instead = {}) {
    REQUIRE(asked() > 0);
    auto first = std::move(handler->asked.front());
    handler->asked.pop_front();
    first.done(instead ? failure(*instead) : std::move(first.right));
    at.settle();
  }
  void answer_all() {
    for (at.settle(); asked() > 0;) answer_one();
  }
  runtime::receipt done(std::string id, counter::command what, std::string command_id = {}) {
    const auto answer = at.send(std::move(id), std::move(what), std::move(command_id));
    answer_all();
    return receipt_of(answer);
  }
  counter::state state_of(std::string id, runtime::consistency wanted = runtime::consistency::linearizable) {
    const auto seen = at.look(std::move(id), wanted);
    answer_all();
    REQUIRE(seen->has_value());
    REQUIRE((*seen)->has_value());
    counter::state state;
    REQUIRE(counter::contract::decode((**seen)->state, state));
    return state;
  }
  shard_world::answer add_to_near() {
    auto place = std::make_shared<shard_world::answer::element_type>();
    at.ask({.entity = entity_key::trusted("default", "near", "n"),
            .command = counter::contract::encode(counter::command(counter::add{1})),
            .deadline = at.time.now() + 10s},
           [place](result<runtime::receipt> said) { *place = std::move(said); });
    at.settle();
    return place;
  }
  void restart() {
    handler->asked.clear();
    at.crash_and_restart();
    at.settle();
  }
  auto notes_with(std::string_view words) const {
    return std::ranges::count_if(at.noted, [&](const std::string& one) { return one.find(words) != one.npos; });
  }

  const std::shared_ptr<remote_counter> handler = std::make_shared<remote_counter>();
  shard_world at;
};

}  // namespace

TEST_CASE("remote: an entity's commands are decided one after the other, those of many entities side by side") {
  remote_world world;
  const auto first = world.at.send("a", counter::add{5}), second = world.at.send("a", counter::add{-5});
  const auto third = world.at.send("a", counter::add{-1}), other = world.at.send("b", counter::add{1});
  const auto too_late = world.at.send("a", counter::add{1}, "", 0);
  CHECK(world.asked() == 2);
  world.answer_all();
  CHECK(receipt_of(first).version == 1);
  CHECK(receipt_of(second).version == 2);
  CHECK(code_of(third) == "below_zero");
  CHECK(code_of(too_late) == "version_mismatch");
  CHECK(receipt_of(other).version == 1);
  CHECK(world.at.measured.in_flight.value() == -5);  // each was answered once
}

TEST_CASE("remote: a command id acts once, and what was answered is answered again without the handler") {
  remote_world world;
  const auto first = world.at.send("a", counter::add{5}, "c1"), copy = world.at.send("a", counter::add{5}, "c1");
  const auto refused = world.at.send("a", counter::add{-9}, "c2");
  world.answer_all();
  CHECK_FALSE(receipt_of(first).repeated);
  CHECK(receipt_of(copy).repeated);
  CHECK(code_of(refused) == "below_zero");
  world.at.send("a", counter::add{9});  // hangs
  CHECK(receipt_of(world.at.send("a", counter::add{5}, "c1")).version == 1);
  CHECK(runtime::is_repeated(error_of(world.at.send("a", counter::add{-9}, "c2"))));
  CHECK(world.at.sum_of("a") == 5);
}

TEST_CASE("remote: while the handler hangs, it fills its own share of the shard, and the others go on") {
  remote_world world({.in_flight_per_shard_max = 32});
  std::vector<shard_world::answer> waiting;
  for (const auto* id : {"a", "a", "b", "c"}) waiting.push_back(world.at.send(id, counter::add{1}));
  CHECK(code_of(world.at.send("d", counter::add{1})) == "handler_busy");
  CHECK((*world.at.look("e"))->error().code == "handler_busy");
  CHECK(receipt_of(world.add_to_near()).version == 1);
  CHECK(world.at.shard().idle());
  for (const auto& one : waiting) CHECK_FALSE(one->has_value());
  while (world.asked() > 0) world.answer_one(handler_away);
  for (const auto& one : waiting) CHECK(code_of(one) == "handler_unavailable");
  CHECK(world.done("d", counter::add{1}).version == 1);
}

TEST_CASE("remote: a handler's failure is not remembered, and its details are told to the operator alone, once") {
  remote_world world;
  for (const auto& why : {handler_away, handler_away, handler_lies, handler_lies}) {
    const auto asked = world.at.send("a", counter::add{1}, "c1");
    world.answer_one(why);
    CHECK(code_of(asked) == why.code);
    CHECK(error_of(asked).context.empty());
  }
  CHECK(world.at.committed_offsets.empty());
  CHECK(world.done("a", counter::add{1}, "c1").version == 1);
  CHECK(world.notes_with("at port 7") == 1);
  CHECK(world.notes_with("events[0]") == 1);
  CHECK(world.notes_with("is responding again") == 1);
}

TEST_CASE("remote: a lie about one command is not the end of those behind it") {
  remote_world world;
  const auto first = world.at.send("a", counter::add{1}), second = world.at.send("a", counter::add{2});
  world.answer_one(handler_lies);
  world.answer_one();
  CHECK(code_of(first) == "handler_answer_invalid");
  CHECK(receipt_of(second).version == 1);
  CHECK(world.state_of("a").sum == 2);
}

TEST_CASE("remote: an answer after the deadline does nothing, and the entity stays in memory until it has come") {
  remote_world world({.idle_before_passivation = 2s});
  const auto first = world.at.send("a", counter::add{1}), second = world.at.send("a", counter::add{1});
  world.at.advance(11s);
  CHECK(world.at.measured.entities_live.value() == 1);
  world.answer_one();
  CHECK(code_of(first) == "deadline_passed");
  CHECK(code_of(second) == "deadline_passed");
  CHECK(world.asked() == 0);
  CHECK(world.state_of("a").sum == 0);
}

TEST_CASE("remote: what was decided under an earlier leadership is not taken for the answer to a new question") {
  remote_world world;
  const auto before = world.at.send("a", counter::add{100});
  world.at.shard().step_down({error_kind::timeout, "leadership_lost", ""});
  CHECK(code_of(before) == "leadership_lost");
  REQUIRE(world.at.shard().start());
  const auto after = world.at.send("a", counter::add{1});
  world.at.settle();
  world.answer_one();
  CHECK_FALSE(after->has_value());
  CHECK(world.state_of("a").sum == 0);  // it was looked at before the answer came
  CHECK(receipt_of(after).version == 1);
  CHECK(world.state_of("a").sum == 1);
}

TEST_CASE("remote: a shard stops without waiting for a handler") {
  remote_world world;
  world.done("a", counter::add{1});
  world.restart();
  const auto evolving = world.at.send("a", counter::add{1}), deciding = world.at.send("b", counter::add{1});
  world.at.settle();
  bool stopped = false;
  world.at.shard().stop([&] { stopped = true; });
  CHECK(stopped);
  CHECK(code_of(evolving) == "stopping");
  CHECK(code_of(deciding) == "stopping");
  world.answer_all();
  CHECK(world.at.committed_offsets.size() == 1);
}

TEST_CASE("remote: an entity comes back by the handler's evolving what its snapshot lacks") {
  remote_world world;
  for (int i = 0; i < 13; ++i) world.done("a", counter::add{2}, i == 12 ? "last" : "");
  world.at.flush();
  world.restart();
  const auto unlucky = world.at.send("a", counter::add{1});
  world.at.settle();
  world.answer_one(handler_away);
  CHECK(code_of(unlucky) == "handler_unavailable");
  CHECK(world.state_of("a", runtime::consistency::stale).sum == 26);
  const auto copy = world.at.send("a", counter::add{2}, "last");
  world.at.settle();
  const auto next = world.at.send("a", counter::add{1});
  CHECK(world.asked() == 1);
  world.answer_all();
  CHECK(receipt_of(copy).repeated);
  CHECK(receipt_of(next).version == 14);
  CHECK(world.state_of("a").sum == 27);
  CHECK(world.handler->evolved == decltype(world.handler->evolved)(3, {10, 3}));
}

TEST_CASE("remote: stale reads that wait for a handler are not in the way of those that don't") {
  remote_world world;
  world.done("a", counter::add{1});
  world.restart();
  std::vector<shard_world::view_answer> waiting;
  for (int i = 0; i < 8; ++i) waiting.push_back(world.at.look("a", runtime::consistency::stale));
  const auto fresh = world.at.look("b", runtime::consistency::stale);
  world.at.settle();
  CHECK(fresh->has_value());
  while (world.asked() > 0) world.answer_one(handler_away);
  for (const auto& one : waiting) CHECK(one->value().error().code == "handler_unavailable");
}

TEST_CASE("remote: the state that retention writes is an evolved one, or none") {
  remote_world world;
  world.done("a", counter::add{7});
  world.restart();
  std::vector<bool> written;
  for (const auto& instead : {std::optional(handler_away), std::optional<error>()}) {
    world.at.shard().record_state(counter_key("a"), [&](result<void> one) { written.push_back(one.has_value()); });
    world.at.settle();
    world.answer_one(instead);
  }
  CHECK(written == std::vector{false, true});
  world.restart();
  CHECK(world.state_of("a").sum == 7);
  CHECK(world.handler->evolved.back() == std::pair<std::uint64_t, std::size_t>{1, 0});
}

TEST_CASE("remote: a wake-up comes once, after a restart too, and waits for a handler that is away") {
  remote_world world;
  world.done("a", counter::remind_at{world.at.time.now() + 5s});
  SUBCASE("in memory") {}
  SUBCASE("after a restart") { world.restart(); }
  world.at.advance(4s);
  CHECK(world.asked() == 0);
  for (int second = 0; second < 70; ++second) {
    world.at.advance(1s);
    REQUIRE(world.asked() == 1);
    world.answer_one(handler_away);
  }
  world.at.advance(1s);
  world.answer_all();
  CHECK(world.at.committed_offsets.back() == 2);
  world.at.advance(120s);
  CHECK(world.asked() == 0);
  CHECK(world.state_of("a").reminders == 1);
}

TEST_CASE("remote: an entity that is never without a command is woken all the same") {
  remote_world world;
  world.done("a", counter::remind_at{world.at.time.now() + 1s});
  world.at.send("a", counter::add{1});
  world.at.advance(1s);
  for (int i = 0; i < 3; ++i) {
    world.at.send("a", counter::add{1});
    world.answer_one();
  }
  CHECK(world.state_of("a").reminders == 1);
}

TEST_CASE("remote: a saga's command reaches the handler only after its causes are committed") {
  remote_world world;
  world.at.use_commit_order();
  const auto cause = world.at.send_as_saga(entity_key::trusted("default", "near", "n"), counter::add{1});
  REQUIRE(cause->has_value());
  const auto effect = world.at.send_as_saga(counter_key("a"), counter::add{1});
  CHECK(world.asked() == 0);
  SUBCASE("the write succeeds") {
    world.answer_all();
    CHECK(receipt_of(effect).version == 1);
  }
  SUBCASE("the write fails") {
    world.at.disk.fail({error_kind::unavailable, "disk_full", "no space"});
    world.at.settle();
    CHECK(world.asked() == 0);
    CHECK(code_of(effect) == "disk_full");
  }
}
