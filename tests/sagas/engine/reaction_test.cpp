// covers: sagas/engine/reaction_conditions.hpp sagas/engine/resilience/pacing_gateway.cpp
#include "sagas/engine/reaction.hpp"

#include <doctest/doctest.h>

#include <algorithm>
#include <deque>

namespace bv::sagas {
namespace {

constexpr std::size_t shared_calls = 256;

/// A reaction that makes as many calls as its event's payload says, and a gateway that holds them.
struct held_calls : runtime::gateway {
  static result<std::vector<call>> respond(const runtime::logged_event& event, bytes_view) {
    std::vector<call> made(std::stoul(event.payload));
    for (std::size_t number = 0; number < made.size(); ++number)
      made[number] = {call::target::entity, "author", std::to_string(number), {}};
    return made;
  }

  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    command_ids.push_back(std::move(request.command_id));
    if (immediate) return answer(runtime::receipt{});
    if (in_flight.size() >= admitted_max) return answer(failure(error_kind::overloaded, "overloaded", "try again"));
    in_flight.push_back(std::move(answer));
    in_flight_max = std::max(in_flight_max, in_flight.size());
  }
  void view(runtime::view_request, runtime::view_handler) override { FAIL("the reaction needs no state"); }
  void when_current(timestamp /*deadline*/, std::function<void(result<void>)> done) override {
    caught_up = std::move(done);
  }

  void handle(std::uint64_t version, int call_count) {
    runtime::logged_event event;
    event.entity = entity_key::trusted("default", "user", "ada");
    event.version = version;
    event.ordinal = 0;
    event.payload = std::to_string(call_count);
    handler->handle(event, *this, [this](const result<void>& outcome) { ++(outcome ? succeeded : failed); });
  }
  void finish_one(const result<runtime::receipt>& outcome = runtime::receipt{}) {
    const auto answer = std::move(in_flight.front());
    in_flight.pop_front();
    answer(outcome);
  }
  void finish_all() {
    while (!in_flight.empty()) finish_one();
  }

  std::shared_ptr<runtime::event_handler> handler = make_reactions("test", {{"follow", "user", 0, false, respond}}, {});
  std::deque<runtime::receipt_handler> in_flight;
  std::vector<std::string> command_ids;
  std::size_t in_flight_max = 0, succeeded = 0, failed = 0;
  std::size_t admitted_max = 1'000'000;
  bool immediate = false;
  std::function<void(result<void>)> caught_up;
};

TEST_CASE("reaction: the request for a command or a start carries the value of its message") {
  const auto cancel =
      to_request(to<run::contract>("sale-1", run::cancel{"the buyer no longer wants it"}), "default", "id", {});
  const auto start = to_request(to_saga("sale", "1", run::cancel{"input"}), "default", "id", {});
  for (const auto* request : {&cancel, &start}) {
    const auto* const value = request->value.get_if<run::command>(request->command);
    REQUIRE(value != nullptr);
    CHECK(run::contract::encode(*value) == request->command);
  }
}

TEST_CASE_FIXTURE(held_calls, "reaction: events with many calls share a bound, and each call is made once") {
  constexpr std::size_t events = 50, calls_per_event = 200;
  for (std::uint64_t version = 1; version <= events; ++version) handle(version, calls_per_event);
  handle(events + 1, 1);
  CHECK(in_flight.size() == shared_calls + events + 1);
  finish_all();
  CHECK(in_flight_max == shared_calls + events + 1);
  CHECK(succeeded == events + 1);
  CHECK(command_ids.size() == events * calls_per_event + 1);
  CHECK(std::set(command_ids.begin(), command_ids.end()).size() == command_ids.size());
  handle(events + 2, 1000);
  CHECK(in_flight.size() == shared_calls + 1);
}

TEST_CASE_FIXTURE(held_calls, "reaction: a temporary failure stops no other call, and the retry has the same IDs") {
  handle(1, 300);
  finish_one(failure(error_kind::overloaded, "overloaded", "try again"));
  CHECK(failed == 0);
  finish_all();
  CHECK(failed == 1);
  const auto first_attempt = std::exchange(command_ids, {});
  CHECK(first_attempt.size() == 300);
  handle(1, 300);
  finish_all();
  CHECK(succeeded == 1);
  CHECK(command_ids == first_attempt);
}

TEST_CASE_FIXTURE(held_calls, "reaction: an event with more calls than a shard admits succeeds in one attempt") {
  admitted_max = 1;
  SUBCASE("one reaction") { handle(1, 300); }
  SUBCASE("two reactions") {
    handler = make_reactions("test", {{"follow", "user", 0, false, respond}, {"greet", "user", 0, false, respond}}, {});
    handle(1, 150);
  }
  std::size_t accepted = 0;
  for (; !in_flight.empty(); ++accepted) finish_one();
  CHECK(accepted == 300);
  CHECK(succeeded == 1);
  CHECK(failed == 0);
}

TEST_CASE_FIXTURE(held_calls, "reaction: an event fails if other requests keep the shard full") {
  handle(1, 1);
  admitted_max = 1;
  handle(2, 300);
  CHECK(failed == 1);
  CHECK(command_ids.size() == 301);
}

TEST_CASE_FIXTURE(held_calls, "reaction: calls that the gateway drops no longer count against the bound") {
  handle(1, 300);
  in_flight.clear();
  handle(1, 300);
  CHECK(in_flight.size() == shared_calls + 1);
}

TEST_CASE_FIXTURE(held_calls, "reaction: a condition skips events only once the read models have caught up") {
  struct no_rows final : runtime::projection_view {
    [[nodiscard]] result<std::optional<bytes>> get(bytes_view /*key*/) const override { return std::nullopt; }
    result<void> scan(bytes_view /*from*/, bytes_view /*until*/, bool /*reverse*/,
                      const std::function<bool(bytes_view, bytes_view)>& /*visit*/) const override {
      return {};
    }
    [[nodiscard]] runtime::projection_status status() const override { return {}; }
  };
  const auto is_even = [](const runtime::projection_view& /*view*/, const runtime::logged_event& event) {
    return event.version % 2 == 0;
  };
  handler = make_reactions("test", {sagas::reaction{"follow", "user", 0, false, respond}.only_if("rows", is_even)}, {});
  handler->attach({[](std::string_view /*name*/) { return std::make_shared<no_rows>(); }});
  immediate = true;
  handle(1, 1);
  std::exchange(caught_up, nullptr)(failure(error_kind::unavailable, "read_models_behind", "not yet"));
  handle(3, 1);
  CHECK(command_ids.size() == 2);
  std::exchange(caught_up, nullptr)({});
  handle(5, 1);
  CHECK(command_ids.size() == 2);
  handle(6, 1);
  CHECK(command_ids.size() == 3);
  CHECK(succeeded == 4);
}

TEST_CASE_FIXTURE(held_calls, "reaction: an event that cannot be upcast becomes a dead letter") {
  runtime::logged_event event;
  event.entity = entity_key::trusted("default", "user", "ada");
  event.payload = "5";
  event.upcast_fault = std::make_shared<const error>(error{error_kind::internal, "upcast_failed", "no conversion"});
  handler->handle_unconverted(event, *this, [this](const result<void>& outcome) { ++(outcome ? succeeded : failed); });
  CHECK(command_ids == std::vector<std::string>{""});  // the start of the dead letter, and none of the five calls
  finish_all();
  CHECK(succeeded == 1);
}

TEST_CASE_FIXTURE(held_calls, "reaction: calls that finish at once do not overflow the stack") {
  immediate = true;
  handle(1, 50'000);
  CHECK(succeeded == 1);
  CHECK(command_ids.size() == 50'000);
}

/// A reaction that makes one call, and a gateway that records the commands and rejects the first ones.
struct recorded_call : runtime::gateway {
  void ask(runtime::command_request request, runtime::receipt_handler answer) override {
    REQUIRE(run::contract::decode(request.command, commands.emplace_back()));
    command_ids.push_back(request.command_id);
    answer(commands.size() <= rejections.size() ? failure(rejections[commands.size() - 1])
                                                : result<runtime::receipt>(runtime::receipt{}));
  }
  void view(runtime::view_request, runtime::view_handler) override { FAIL("the reaction needs no state"); }

  /// Whether the subscription may move on.
  bool react_with(const call& asked) {
    const auto respond = [asked](const runtime::logged_event&, bytes_view) { return std::vector{asked}; };
    const auto handler = make_reactions("test", {{"rent", "user", 0, false, respond}}, {}, {false, {"rental"}});
    runtime::logged_event event;
    event.entity = entity_key::trusted("default", "user", "ada");
    event.principal = "ada by sam";
    bool handled = false;
    handler->handle(event, *this, [&](const result<void>& outcome) { handled = outcome.has_value(); });
    return handled;
  }

  call start{call::target::saga, "rental", "r1", "input"};
  std::vector<error> rejections;
  std::vector<run::command> commands;
  std::vector<std::string> command_ids;
};

TEST_CASE_FIXTURE(recorded_call, "reaction: the user behind the event owns the run, unless the call names an owner") {
  REQUIRE(react_with(start));
  start.owner = "bob";
  REQUIRE(react_with(start));
  CHECK(std::get<run::start>(commands.at(0)).owner == "ada");
  CHECK(std::get<run::start>(commands.at(1)).owner == "bob");
}

TEST_CASE_FIXTURE(recorded_call, "reaction: a start that another release has sent falls back only if it is rejected") {
  start.otherwise = std::make_shared<const call>(call{call::target::saga, "fallback", "r1", "input"});
  rejections = {{error_kind::conflict, "command_id_reused", "another encoding"}};
  std::string last = "rental";
  SUBCASE("accepted") {}
  SUBCASE("rejected") {
    rejections.push_back({error_kind::conflict, "saga_exists", "another input"});
    last = "fallback";
  }
  REQUIRE(react_with(start));
  REQUIRE(commands.size() == rejections.size() + 1);
  CHECK(command_ids[1].empty());
  CHECK(std::get<run::start>(commands.back()).definition == last);
}

TEST_CASE_FIXTURE(recorded_call, "reaction: a start's signal is never sent without a command id") {
  start.signal = {"returned", "dock 4"};
  rejections = {{error_kind::not_found, "saga_definition_unknown", "not deployed here yet"}};
  REQUIRE(react_with(start));
  REQUIRE(commands.size() == 3);
  CHECK(std::holds_alternative<run::start>(commands[1]));
  CHECK(command_ids[1].empty());
  CHECK(std::get<run::start_with>(commands[2]).signal == run::receive{"returned", "dock 4"});
  CHECK(!command_ids[2].empty());
  CHECK(command_ids[2] != command_ids[0]);
}

TEST_CASE_FIXTURE(recorded_call, "reaction: a start that an older leader does not know is retried") {
  start.body_is_json = true;
  rejections = {{error_kind::invalid, "unknown_member", "no such command"}};
  CHECK(!react_with(start));
  CHECK(commands.size() == 1);
}

TEST_CASE_FIXTURE(recorded_call, "reaction: a call that only a saga can make becomes a dead letter") {
  REQUIRE(react_with({call::target::http, "locks", {}, {}}));
  const auto& letter = std::get<run::start>(commands.at(0));
  CHECK(letter.definition == "reaction.test.rent");
  CHECK(letter.input.find("start a saga that makes the call to 'locks'") != bytes::npos);
}

}  // namespace
}  // namespace bv::sagas
