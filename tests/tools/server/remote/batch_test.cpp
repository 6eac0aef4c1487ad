#include "tools/server/remote/batch.hpp"

#include <doctest/doctest.h>

#include "base/schema/json/json.hpp"
#include "runtime/random.hpp"
#include "runtime/refusal.hpp"
#include "tests/roots.hpp"
#include "tools/server/remote/contract_file.hpp"

namespace remote_tests {

using namespace bv;
using namespace bv::remote;

namespace {

const handlers_contract& show() {
  static const handlers_contract read(
      read_contract_file(std::string(bv::test::source_root()) + "/docs/examples/remote/show.capnp").value());
  return read;
}

const auto first_show = entity_key::trusted("default", "show", "s1");

runtime::remote_type::decision to_decide(std::string_view command) {
  return {.self = first_show,
          .version = 3,
          .state = schema::to_message(*show().state, R"({"tickets":9,"lapsed":2})").value(),
          .command = schema::to_message(*show().command, command).value(),
          .now = timestamp{1'500'000'000},
          .principal = "a\"da",
          .command_id = "c1",
          .random = ~std::uint64_t{0}};
}

/// Call 7 is to decide a sale, call 8 to evolve.
batch two_calls() {
  batch calls(7);
  REQUIRE(calls.add(show(), to_decide(R"({"sell":{"order":"o1"}})")));
  const auto opened = schema::to_message(*show().event, R"({"opened":{"tickets":9}})").value();
  REQUIRE(calls.add(show(), {first_show, 0, show().initial_state, {opened, opened}}, 1));
  return calls;
}

/// What becomes of the sale; the other call is answered well, and that is not to suffer.
result<runtime::remote_outcome> sale_answered(const std::string& members) {
  auto said = two_calls().read(R"({"answers":[{"id":8,"state":{}},{"id":7,)" + members + "}]}");
  REQUIRE(said.size() == 2);
  CHECK(said[1].has_value());
  return said[0];
}

const std::string one_sold = R"("events":[{"sold":{"order":"o1","count":1}}])";
const std::string good_sale =
    one_sold + R"(,"state":{"sold":1,"lapsed":2},"wakeUp":{"at":"1970-01-01T00:00:09Z","command":{"expire":{}}})";

std::string many(const std::string& one, std::size_t count) {
  auto all = one;
  for (std::size_t i = 1; i < count; ++i) all += "," + one;
  return all;
}

}  // namespace

TEST_CASE("batch: a request says all that a handler may know, also what is internal") {
  CHECK(two_calls().request() ==
        R"({"protocol":1,"calls":[{"id":7,"op":"decide","version":3,"tenant":"default","type":"show","entity":"s1",)"
        R"("state":{"tickets":9,"sold":0,"holds":[],"lapsed":2},"command":{"sell":{"order":"o1","count":1}},)"
        R"("context":{"random":9007199254740991,"byOperator":false,"now":"1970-01-01T00:00:01.5Z","principal":"a\"da",)"
        R"("commandId":"c1"}},{"id":8,"op":"evolve","version":0,"tenant":"default","type":"show","entity":"s1",)"
        R"("state":{"tickets":0,"sold":0,"holds":[],"lapsed":0},"events":[{"opened":{"tickets":9}}]}]})");
}

TEST_CASE("batch: a command that breaks the contract never reaches the handler") {
  batch calls(1);
  auto question = to_decide(R"({"sell":{"order":"o1"}})");
  question.command = to_decide(R"({"expire":{}})").command.substr(0, 9);
  CHECK(calls.add(show(), question).error().code == "malformed_message");
  question.command = show().initial_state;  // all zeros: to open a show without tickets
  const auto refused = calls.add(show(), question);
  REQUIRE_FALSE(refused);
  CHECK(refused.error().code == "below_min");
  CHECK(refused.error().context == "tickets");
  CHECK(calls.add(show(), runtime::remote_type::evolution{first_show, 0, show().initial_state, {"rubbish"}}, 1)
            .error()
            .code == "event_unreadable");
  CHECK(calls.size_bytes() == 0);
}

TEST_CASE("batch: events, state and wake-up become messages of the contract") {
  const auto said = sale_answered(good_sale);
  REQUIRE(said);
  REQUIRE(said->events.size() == 1);
  CHECK(said->events[0].ordinal == 1);
  CHECK(schema::to_json(show().whole->event_root(), said->events[0].payload).value() ==
        R"({"sold":{"order":"o1","count":1}})");
  CHECK(schema::to_json(*show().state, said->state).value() == R"({"tickets":0,"sold":1,"holds":[],"lapsed":2})");
  CHECK(said->wake_at == timestamp{9'000'000'000});
  CHECK(said->wake_command == to_decide(R"({"expire":{}})").command);
  CHECK(sale_answered(R"("events":[],"state":{"sold":99})").value().state.empty());
}

TEST_CASE("batch: a rejection is one of the contract's, and a failure is none") {
  CHECK(sale_answered(R"("rejected":{"code":"show_unknown","kind":"not_found"})").error() ==
        error{error_kind::not_found, "show_unknown", "There is no such show."});
  const auto passing = sale_answered(R"("rejected":{"code":"sold_out","message":"0 are left","forNow":true})").error();
  CHECK(passing == error{error_kind::conflict, "sold_out", "0 are left", "", runtime::passing_retry_after_ms});
  const auto wordy = sale_answered(R"("rejected":{"code":"sold_out","message":"a)" + many("ä", 900) + "\"}").error();
  CHECK(wordy.message.size() <= message_to_client_size_bytes_max + 3);
  CHECK(schema::is_utf8(wordy.message));
  const auto failed = sale_answered(R"("failed":"TypeError")").error();
  CHECK(failed.code == "handler_failed");
  CHECK(failed.context == "TypeError");
}

TEST_CASE("batch: a lie about one call is named by its place, and costs that call alone") {
  const auto sold_of = [](std::size_t size) {
    return R"({"sold":{"count":1,"order":")" + std::string(size, 'x') + "\"}}";
  };
  const auto waking = [](const std::string& at, const std::string& command) {
    return one_sold + R"(,"state":{},"wakeUp":{"at":)" + at + R"(,"command":)" + command + "}";
  };
  const std::vector<std::pair<std::string, std::string>> lies{
      {R"("state":{})", "the answer: has neither"},
      {one_sold, "state: is missing"},
      {one_sold + R"(,"state":{},"wakeup":null)", "the answer: has \"wakeup\""},
      {one_sold + "," + good_sale, "the answer: has \"events\" twice"},
      {one_sold + R"(,"state":{"sould":1})", "state.sould: is not a field of State; did you mean sold?"},
      {one_sold + R"(,"state":{"sold":-1})", "state.sold: "},
      {one_sold + R"(,"state":{"holds":[{"holdId":"h"},{"holdId":"h"}]})", "state.holds[1].holdId: "},
      {one_sold + R"(,"state":{"holds":[{"holdId":")" + std::string(state_size_bytes_max, 'x') + "\"}]}",
       "state: must not exceed"},
      {R"("events":{},"state":{})", "events: must be an array"},
      {R"("events":[{"stolen":{}}],"state":{})", "events[0].stolen: "},
      {R"("events":[{"sold":{"order":"o1","count":0}}],"state":{})", "events[0].sold.count: "},
      {R"("events":[{"sold":{"count":1}}],"state":{})", "events[0].sold.order: is required"},
      {R"("events":[{"sold":null,"opened":{}}],"state":{})", "events[0]: must have exactly one"},
      {R"("state":{},"events":[)" + many(sold_of(1), events_per_command_max + 1) + "]",
       "events: a command may produce at"},
      {R"("state":{},"events":[)" + many(sold_of(events_size_bytes_max / 2), 2) + "]",
       "events: the events of a command"},
      {waking("\"soon\"", R"({"expire":{}})"), "wakeUp.at: "},
      {waking("\"9999-13-01T00:00:00Z\"", R"({"expire":{}})"), "wakeUp.at: "},
      {waking("\"2030-01-01T00:00:00Z\"", R"({"open":{"tickets":1}})"), "wakeUp.command: open has no $Bv.timer"},
      {R"("rejected":{"code":"leadership_lost"})", "rejected.code: "},
      {R"("rejected":{"code":"show_exists"})", "rejected.code: "},
      {R"("rejected":{"code":"sold_out","kind":"unavailable"})", "rejected.kind: "},
      {R"("rejected":{"code":"sold_out"},)" + one_sold, "the answer: both rejects and accepts the command"},
  };
  for (const auto& lie : lies) {
    CAPTURE(lie.second);
    const auto said = sale_answered(lie.first);
    REQUIRE_FALSE(said);
    CHECK(said.error().code == "handler_answer_invalid");
    CHECK(said.error().context.substr(0, lie.second.size()) == lie.second);
  }
  const auto said = two_calls().read(R"({"answers":[{"id":8,)" + good_sale + "}]}");
  CHECK(said[0].error().context == "answers: has no entry for this call");
  CHECK(said[1].error().context == "the answer: has a decision, but none was requested");
}

TEST_CASE("batch: who answers what was not asked is believed in nothing") {
  const auto good = R"({"id":7,)" + good_sale + "}";
  for (const std::string other : {R"({"id":9})", R"({"id":6})", R"({"id":-1})", R"({"id":7})", R"({"id":"8"})", "8"})
    for (const auto& said : two_calls().read(R"({"answers":[)" + good + "," + other + "]}")) {
      REQUIRE_FALSE(said);
      CHECK(said.error().code == "handler_answer_invalid");
    }
}

TEST_CASE("batch: whatever is made of a good answer, what gets through can be read by the contract") {
  const auto good = R"({"answers":[{"id":7,)" + good_sale + R"(},{"id":8,"state":{"holds":[{"holdId":"h"}]}}]})";
  const std::vector<std::string> pieces{"null", "{}", "[]", "\"", "-",  "9", "1e99", ",",
                                        ":",    "}",  "]",  "{",  "\\", "0", "\xff", ""};
  const auto calls = two_calls();
  std::size_t taken = 0, refused = 0;
  for (std::uint64_t seed = 1; seed <= 20'000; ++seed) {
    CAPTURE(seed);
    runtime::random_source lots(seed);
    auto text = good;
    for (auto changes = 1 + lots.next() % 2; changes > 0; --changes) {
      const auto at = lots.next() % text.size(), count = lots.next() % 12;
      text.replace(at, count, pieces[lots.next() % pieces.size()]);
    }
    const auto all = calls.read(text);
    REQUIRE(all.size() == 2);
    for (const auto& said : all) {
      ++(said ? taken : refused);
      if (!said) {
        REQUIRE(runtime::is_of_handler(said.error()));
        continue;
      }
      for (const auto& event : said->events) {
        const auto shown = schema::to_json(show().whole->event_root(), event.payload);
        REQUIRE(shown);
        REQUIRE(schema::to_message(show().whole->event_root(), *shown) == event.payload);
      }
      if (!said->events.empty() || &said == &all[1]) REQUIRE(schema::to_json(*show().state, said->state));
    }
  }
  CHECK(taken > 500);
  CHECK(refused > 500);
}

}  // namespace remote_tests
