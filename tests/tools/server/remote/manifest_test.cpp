// covers: tools/server/remote/catalog.cpp
// covers: tools/server/remote/json/json_value.cpp
// covers: tools/server/remote/remote_saga.cpp
// covers: tools/server/remote/remote_view.cpp
// covers: tools/server/remote/remote_workflow.cpp
// covers: tools/server/remote/run_history.cpp
// covers: tools/server/remote/view_query.cpp
// covers: tools/server/remote/workflow_response.cpp
#include "tools/server/remote/manifest.hpp"

#include <doctest/doctest.h>

#include <map>
#include <optional>

#include "base/schema/json/json.hpp"
#include "runtime/random.hpp"
#include "sagas/engine/workflow/plan.hpp"
#include "tests/roots.hpp"
#include "tools/server/remote/contract_file.hpp"
#include "tools/server/remote/view_query.hpp"
#include "tools/server/remote/workflow_response.hpp"

namespace bv::remote {
namespace {

constexpr std::string_view example_manifest = R"({
  "sagas": [{"name": "purchase", "input": "Purchase", "ownerSignals": ["paid"], "starts": {"show.held": {
    "when": {"event.count": [1, 2]}, "id": ["meta.id", "event.holdId"], "input": {"show": "meta.id", "holdId": "event.holdId"},
    "signal": {"name": "held", "payload": "event.count"}}}}],
  "views": [{"name": "sales", "revision": 1, "row": "ShowSales", "on": ["show.sold"], "queries": {"ListShowSales": {"page": ["show"]}}}],
  "schedules": [{"name": "nightly", "rule": "@daily", "saga": "purchase", "overlap": "queue"}]})";

std::string example_file(const char* name) {
  return std::string(test::source_root()) + "/docs/examples/remote/" + name;
}

std::string replaced(std::string_view text, std::string_view from, std::string_view to) {
  std::string changed(text);
  REQUIRE(changed.find(from) != changed.npos);
  return changed.replace(changed.find(from), from.size(), to);
}

class silent_show final : public runtime::remote_type {
 public:
  silent_show() : remote_type("handler", {}, true) {}
  const schema::aggregate_contract& contract() const override {
    static const auto show = read_contract_file(example_file("show.capnp")).value();
    return *show;
  }
  void ask(decision, outcome_handler) const override {}
  void ask(evolution, outcome_handler) const override {}
};

class map_rows final : public runtime::projection_rows {
 public:
  result<std::optional<bytes>> get(bytes_view key) const override {
    const auto found = stored.find(bytes(key));
    return found == stored.end() ? std::nullopt : std::optional(found->second);
  }
  void put(bytes key, bytes value) override { stored[key] = std::move(value); }
  void remove(bytes key) override { stored.erase(key); }

  std::map<bytes, bytes> stored;
};

/// The example's definitions. The test takes the place of the socket.
struct declared_handler {
  explicit declared_handler(std::string_view text = example_manifest) {
    static const auto types = declared_types::read({example_file("typescript/sales.capnp")}).value();
    const auto known = std::make_shared<catalog>();
    const auto send = [this](json_call call, runtime::remote_type::outcome_handler handler) {
      sent.emplace(1).add(call);
      done = std::move(handler);
    };
    manifest file("manifest.json", schema::json_tape::parse(text).value());
    domain shared("remote");
    shared.aggregates.push_back(std::make_shared<silent_show>());
    loaded = file.declare({types, known, send}, shared).and_then([&](std::vector<domain> of_sagas) {
      domains = std::move(of_sagas);
      domains.push_back(shared);
      known->fill(domains);
      return file.link(domains);
    });
  }

  [[nodiscard]] std::string request() const { return sent->request(); }
  void respond_with_body(const std::string& body) { std::exchange(done, nullptr)(sent->read(body).front()); }
  void respond(const std::string& members) { respond_with_body(R"({"answers":[{"id":1,)" + members + "}]}"); }

  /// Sends the call for the run's current history. `decision` is set by the response.
  void resume() {
    const auto& saga = domains.front().definitions.front();
    saga.function
        ->open(entity_key::trusted("default", "saga", "purchase-p1"),
               saga.decode_input(R"({"show":"s1","holdId":"h1"})").value())
        ->resume(run, [this](result<sagas::workflow_decision> made) { decision = std::move(made); });
  }
  const result<sagas::workflow_decision>& decide(const std::string& members) {
    resume();
    respond(members);
    return decision;
  }
  /// Stores the step of the last decision as ended.
  void end_step(sagas::run::outcome outcome) {
    run.history.push_back(
        {std::get<sagas::run::plan_step>(sagas::to_proposal(decision.value()).value()).plan, {std::move(outcome)}});
    run.steps.emplace_back().finished_at = timestamp{2'000'000'000};
  }

  result<void> loaded;
  std::vector<domain> domains;
  std::optional<batch> sent;
  runtime::remote_type::outcome_handler done;
  sagas::run::state run;
  result<sagas::workflow_decision> decision;
};

runtime::logged_event show_event(std::uint64_t offset, std::string_view json) {
  const silent_show show;
  const auto& root = show.contract().event_root();
  const auto name = json.substr(2, json.find('"', 2) - 2);
  return {.offset = storage::event_offset{offset},
          .entity = entity_key::trusted("default", "show", "s1"),
          .version = offset,
          .ordinal = static_cast<std::uint16_t>(root.find(name)->ordinal),
          .payload = schema::to_message(root, json).value(),
          .at = timestamp{1'000'000'000},
          .principal = "ada by sam"};
}

const std::string confirm_step =
    R"({"source":"sales.ts:7","calls":[{"kind":"command","type":"show","id":"s1","command":"confirm","fields":{"holdId":"h1"}}]})";

TEST_CASE("manifest: a mistake is reported with its file and its place") {
  REQUIRE(declared_handler().loaded);
  for (const auto& [from, to, message] : std::vector<std::array<std::string_view, 3>>{
           {R"("Purchase")", R"("Purchse")",
            "sagas[purchase].input: [remote] contracts has no struct 'Purchse'; did you mean 'Purchase'?"},
           {"ownerSignals", "signals", R"(sagas[purchase]: has "signals"; it may have)"},
           {R"("paid")", R"("is paid")", "sagas[purchase].ownerSignals[0]: a signal's name"},
           {"show.held", "show.hold", "show has no event 'hold'; did you mean"},
           {R"("event.holdId"})", R"("event.id"})", "input.holdId: the event has no field event.id"},
           {R"(, "holdId": "event.holdId")", "", "input.holdId: is required"},
           {R"(["meta.id",)", R"(["meta.entity",)", R"(id[0]: must be "event.FIELD")"},
           {"[1, 2]", R"([1, "2"])", "when.event.count[1]: must be an integer"},
           {"[1, 2]", "[]", "when.event.count: must not be empty"},
           {R"("event.count": [)", R"("meta.id": [)", "when.meta.id[0]: must be a string"},
           {"show.sold", "shows.sold", "views[sales].on[0]: there is no aggregate 'shows'"},
           {R"("ShowSales")", R"("Purchase")", "ShowSales.sold needs a field with the same name and type in Purchase"},
           {R"(["show"])", R"([{"parameter": "film"}])", "page[0].parameter: must name a text"},
           {R"("sales")", R"("Sales")", "views[Sales].name: must be up to 48 lowercase letters"},
           {R"("sales")", R"("bv_members")", "views[bv_members].name: is reserved"},
           {"queue", "wait", "schedules[nightly].overlap: "}}) {
    const declared_handler handler(replaced(example_manifest, from, to));
    REQUIRE(!handler.loaded);
    CAPTURE(handler.loaded.error().message);
    CHECK(handler.loaded.error().context == "manifest.json");
    CHECK(handler.loaded.error().message.find(message) != std::string::npos);
  }
}

TEST_CASE("remote saga: the node maps an event to a start") {
  const declared_handler handler;
  const auto start = [&](std::string_view event) {
    return handler.domains.front().reactions.at(0).respond(show_event(1, event), {});
  };
  const auto calls = start(R"({"held":{"holdId":"h1","count":2}})").value();
  REQUIRE(calls.size() == 1);
  CHECK(calls[0].id == "s1.h1");
  CHECK(calls[0].body == R"({"show":"s1","holdId":"h1"})");
  CHECK(calls[0].signal.value().payload == "2");
  CHECK(start(R"({"held":{"holdId":"h1","count":3}})").value().empty());
  CHECK(start(R"({"held":{"holdId":"","count":1}})").error().code == "saga_input_invalid");
  CHECK(start(R"({"held":{"count":1,"holdId":")" + std::string(101, 'h') + "\"}}").error().code == "too_long");
}

TEST_CASE("remote saga: a call has the history, and the response replays it") {
  declared_handler handler;
  const auto step = std::get<sagas::step_request>(handler.decide(R"("step":)" + confirm_step).value());
  CHECK(step.calls.at(0).label == "confirm");
  handler.end_step({.version = 3, .events = {show_event(3, R"({"confirmed":{"holdId":"h1","count":2}})").payload}});
  const auto replayed = R"("replayed":[)" + confirm_step + "],";

  const auto sleep = handler.decide(replayed + R"("step":{"until":{"afterMs":500}})").value();
  CHECK(std::get<sagas::step_request>(sleep).until == timestamp{2'500'000'000});
  CHECK(
      handler.request() ==
      R"({"protocol":1,"calls":[{"id":1,"op":"resume","tenant":"default","saga":"purchase","version":1,"run":"purchase-p1",)"
      R"("iteration":0,"startedAt":"1970-01-01T00:00:00Z","input":{"show":"s1","holdId":"h1"},"history":[)"
      R"({"at":"1970-01-01T00:00:02Z","outcomes":[{"value":{"version":3,"events":[{"confirmed":{"holdId":"h1","count":2}}]}}]}]}]})");
  const auto daily = handler.decide(replayed + R"("step":{"until":{"rule":"0 9 * * *"}})").value();
  CHECK(to_rfc3339(std::get<sagas::step_request>(daily).until) == "1970-01-01T09:00:00Z");
  const auto returned = handler.decide(replayed + R"("returned":{"output":{"a":[1,2.50,9.5e15,"\"",null]}})").value();
  CHECK(std::get<sagas::workflow_result>(returned).output == R"({"a":[1,2.5,9.5e+15,"\"",null]})");

  for (const auto& diverging :
       {replaced(replayed, "s1", "s2") + R"("failed":"TypeError")", std::string(R"("returned":{})")})
    CHECK(handler.decide(diverging).error().code == "saga_diverged");
  CHECK(handler.decide(replayed + R"("failed":"TypeError")").error().code == "handler_failed");
}

TEST_CASE("remote saga: a bug parks the run, an invalid value rejects the call, and a handler's trouble is retried") {
  declared_handler handler;
  const auto step = R"("step":)" + confirm_step;
  const auto replayed_too_far = R"("replayed":[)" + confirm_step + "]," + step;
  for (const auto& bug :
       {replaced(step, "confirm", "cancel"), replaced(step, "holdId", "hold"), replaced(step, R"("h1")", "1"),
        replaced(step, R"("show")", R"("film")"), step + R"(,"returned":{})", std::string(R"("continued":{})"),
        replayed_too_far, std::string(R"("step":{"until":{"rule":"never"}})")}) {
    CAPTURE(bug);
    CHECK(handler.decide(bug).error().code == "handler_answer_invalid");
  }
  for (const auto& invalid : {replaced(step, R"("h1")", R"("")"), replaced(step, "s1", "s/1")})
    CHECK(std::get<sagas::step_request>(handler.decide(invalid).value()).calls.at(0).fault->kind ==
          error_kind::invalid);
  const auto compensated = replaced(
      step, "}]}",
      R"(}],"compensations":[{"kind":"command","type":"show","id":"s/1","command":"confirm","fields":{"holdId":"h1"}}]})");
  CHECK(handler.decide(compensated).error().code == "handler_answer_invalid");
  const auto never_sent = std::get<sagas::step_request>(handler.decide(replaced(compensated, "s1", "s/1")).value());
  CHECK((never_sent.calls.at(0).fault && !never_sent.compensations.at(0)));
  CHECK(handler.decide(R"("mismatch":"no such version")").error().kind == error_kind::unavailable);
  CHECK(handler.decide(R"("returned":{"output":9007199254740993})").error().code == needs_wide_id);
  for (const auto* body : {"<html>", R"({"answers":[]})", R"({"answers":[{"id":2}]})"}) {
    handler.resume();
    handler.respond_with_body(body);
    CHECK(handler.decision.error().kind == error_kind::unavailable);
  }
}

TEST_CASE("remote saga: invalid options and updates park the run") {
  declared_handler handler;
  for (const auto* bug :
       {R"("step":{"calls":[{"kind":"saga","saga":"purchase","id":"p2","onFailure":"ignore"}]})",
        R"("step":{"calls":[{"kind":"saga","saga":"purchase","id":"p2","onParentEnd":"stop"}]})",
        R"("step":{"calls":[{"kind":"fromResult"}]})",
        R"("step":{"calls":[{"kind":"code","name":"a"}],"retryDelayMs":2,"retryDelayMaxMs":1})",
        R"("returned":{},"update":{"status":"{"})", R"("returned":{},"update":{"attributes":{"a":1}})"}) {
    CAPTURE(bug);
    CHECK(handler.decide(bug).error().code == "handler_answer_invalid");
  }
}

TEST_CASE("remote saga: the end of a code step selects what the engine does next") {
  const auto read = [](const std::string& members) {
    return read_execution(schema::json_tape::parse(R"({"id":1,)" + members + "}").value().root());
  };
  CHECK(read(R"("ended":{"result":"[1]"})").value().progress.result == "[1]");
  CHECK(!read(R"("running":{"elapsedMs":5,"heartbeats":0})").value().progress.has_ended);
  struct failure_case {
    std::string members, code;
    error_kind kind;
  };
  for (const auto& expected : std::vector<failure_case>{
           {R"("rejected":{"code":"declined"})", "declined", error_kind::conflict},
           {R"("rejected":{"code":"locked","forNow":true})", "locked", error_kind::unavailable},
           {R"("threw":"Error")", "code_failed", error_kind::unavailable},
           {R"("unknown":true)", "code_lost", error_kind::unavailable},
           {R"("busy":true)", "handler_busy", error_kind::overloaded},
           {R"("failed":"TypeError")", "saga_diverged", error_kind::internal},
           {R"("ended":{"result":"[1"})", "handler_answer_invalid", error_kind::internal},
           {R"("rejected":{"code":"declined","kind":"timeout"})", "handler_answer_invalid", error_kind::internal},
           {R"("busy":false)", "handler_answer_invalid", error_kind::internal}}) {
    CAPTURE(expected.members);
    const auto report = read(expected.members);
    REQUIRE(!report);
    CHECK(report.error().code == expected.code);
    CHECK(report.error().kind == expected.kind);
  }
}

TEST_CASE("remote read model: a page takes as many calls as the handler needs") {
  declared_handler handler;
  const auto first = show_event(1, R"({"sold":{"order":"o1","count":1}})"),
             second = show_event(2, R"({"sold":{"order":"o2","count":1}})");
  const std::array events{&first, &second};
  int wakes = 0;
  const auto page = handler.domains.back().views.at(0).rules->open_page(events, [&] { ++wakes; });
  map_rows rows;
  const auto sent = [&](std::string_view text) { return handler.request().find(text) != std::string::npos; };
  const auto respond = [&](const std::string& members) {
    handler.respond(members);
    return page->advance(rows);
  };
  CHECK(!page->advance(rows).value());
  CHECK(sent(
      R"("op":"project","view":"sales","revision":1,"events":[{"meta":{"tenant":"default","type":"show","id":"s1",)"
      R"("version":1,"at":"1970-01-01T00:00:01Z","principal":"ada"},"event":{"sold":{"order":"o1","count":1}}},)"));
  CHECK(!respond(R"("applied":[],"missing":[{"tenant":"default","key":["s1"]}])").value());
  CHECK(sent(R"("rows":[{"tenant":"default","key":["s1"],"row":null}])"));
  const std::string sold_one = R"([{"key":["s1"],"row":{"sold":1}}])";

  SUBCASE("a later call has the rows of the earlier ones") {
    CHECK(!respond(R"("applied":[)" + sold_one + "]").value());
    CHECK((sent(R"("row":{"sold":1})") && !sent("o1")));
    CHECK(respond(R"("applied":[[{"key":["s1"],"row":null}]])").value());
    CHECK(wakes == 3);
    CHECK((page->apply(first, rows) && rows.stored.size() == 1));
    CHECK((page->apply(second, rows) && rows.stored.empty()));
  }
  SUBCASE("an invalid row fails only its event") {
    CHECK(respond(R"("applied":[)" + sold_one + "," + replaced(sold_one, ":1", ":-1") + "]").value());
    CHECK(page->apply(first, rows));
    CHECK(page->apply(second, rows).error().code == "handler_answer_invalid");
  }
  SUBCASE("a failure of the whole call is traced to its event") {
    CHECK(!respond(R"("failed":"too large")").value());
    CHECK(!sent("o2"));
    CHECK(!respond(R"("applied":[[]])").value());
    CHECK(respond(R"("failed":"too large")").value());
    CHECK(page->apply(first, rows));
    CHECK(page->apply(second, rows).error().context == "too large");
  }
  SUBCASE("a mismatch fails no event") {
    CHECK(respond(R"("mismatch":"revision 2")").error().code == "handler_mismatch");
    CHECK(!page->advance(rows).value());
    CHECK(sent("o1"));
  }
  SUBCASE("a handler that makes no progress fails the event") {
    CHECK(respond(R"("applied":[],"missing":[{"tenant":"default","key":["s1"]}])").value());
    CHECK(!page->apply(first, rows));
  }
}

TEST_CASE("remote read model: keys sort as their parts do") {
  runtime::random_source random(1);
  const auto draw = [&] {
    std::string text(random.next() % 3, '\0');
    for (auto& byte : text) byte = static_cast<char>(random.next() % 3);
    return std::pair{text, static_cast<std::int64_t>(random.next()) >> (random.next() % 64)};
  };
  const auto key_of = [](const std::pair<std::string, std::int64_t>& parts) {
    std::string json = "[";
    schema::append_json_string(json, parts.first);
    const auto tape = schema::json_tape::parse(json + "," + std::to_string(parts.second) + "]").value();
    json_fault fault;
    return row_key("default", {tape.root(), fault});
  };
  for (int round = 0; round < 500; ++round) {
    const auto left = draw(), right = draw();
    REQUIRE((left < right) == (key_of(left) < key_of(right)));
  }
}

}  // namespace
}  // namespace bv::remote
