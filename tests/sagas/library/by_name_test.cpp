// The board is addressed only by its names here, as an aggregate in another language would be.
// covers: sagas/engine/linking/*.cpp
#include <doctest/doctest.h>

#include <bitvelocity/domain.hpp>
#include <bitvelocity/json.hpp>
#include <bitvelocity/view.hpp>
#include <bitvelocity/workflow.hpp>

#include "sagas/engine/linking/link_domains.hpp"
#include "tests/sagas/hand_run_node.hpp"
#include "tests/sagas/library/board_rules.hpp"

namespace bv::test::board {
namespace {

result<void> copy_notice(rows& all, const happened<json_text>& fact) {
  all.put(fact.id, fact.event.as<notice>());
  return {};
}

result<notice_page> latest_notice(const list_notices& query, const table& all) {
  BV_ASSIGN(auto row, all.find<notice>(query.board));
  return notice_page{{row.value_or(notice{})}};
}

/// Pinning a notice on the board "inbox" makes the call.
domain on_inbox(const call& request, const std::string& event_name = "board.pinned") {
  return domain("boards")
      .aggregate(make_aggregate<contract>())
      .view(view("latest", revision{1}).on(event_name, copy_notice).query<latest_notice>())
      .reaction(react_to("inbox", event_name, [request](const happened<json_text>& fact) {
        return fact.id == "inbox" && fact.event.as<notice>().text == "go" ? std::optional(request) : std::nullopt;
      }));
}

struct inbox_node : hand_run_node {
  explicit inbox_node(const domain& boards) : hand_run_node(sagas::link_domains({boards}).value()) {
    tell<contract>("inbox", pin{"go"});
    for (int turn = 0; turn < 10; ++turn) advance(std::chrono::milliseconds{10});
  }
  sagas::run::state saga(const std::string& id) { return look<sagas::run::contract>(id); }
};

json_object copy_text(workflow_run& run, const json_text& input) {
  const auto events = run.call(to("board", "copy", "pin", input)).named_events();
  return {{"event", events.at(0).name},
          {"text", events.at(0).fields.as<notice>().text},
          {"count", run.call(to_state("board", "copy")).value().as<state>().count},
          {"exists", run.call(to_state("board", "other")).has_value()}};
}

json_text delegate(workflow_run& run, const notice& input) {
  return run.call(to_saga("copy", "1", json_object{{"text", input.text}})).json();
}

call pin_by_name(const notice& input) { return to("board", "listed", "pin", pin{input.text}); }

}  // namespace

TEST_CASE("by name: a reaction and a read model follow an event, and a command is sent as JSON") {
  inbox_node node(on_inbox(to("board", "copy", "pin", json_object{{"text", "copied"}})));
  CHECK(node.look<contract>("copy").count == 1);
  CHECK(node.answer<notice_page>(list_notices{.board = "copy"}).items.at(0).text == "copied");
}

TEST_CASE("by name: a workflow gets events, states and a child's output as JSON") {
  inbox_node node(on_inbox(to_saga("parent", "1", json_object{{"text", "hello"}}))
                      .saga(workflow<notice>("parent", version{1}, delegate))
                      .saga(workflow<json_text>("copy", version{1}, copy_text)));
  CHECK(node.saga("parent-1").output == R"({"event":"pinned","text":"hello","count":1,"exists":false})");
}

TEST_CASE("by name: a step list starts from JSON and sends a command") {
  inbox_node node(on_inbox(to_saga("list", "1", json_object{{"text", "hello"}}))
                      .saga(saga<notice>("list", version{1}).step("pin").call(pin_by_name)));
  CHECK(node.saga("list-1").status == sagas::run::status::completed);
  CHECK(node.answer<notice_page>(list_notices{.board = "listed"}).items.at(0).text == "hello");
}

TEST_CASE("by name: an unknown name parks a workflow, and an invalid value is a rejection") {
  const auto after = [](const call& request) {
    const auto function = [request](workflow_run& run, const notice&) { run.call(request); };
    return inbox_node(on_inbox(to_saga("one", "1", notice{})).saga(workflow<notice>("one", version{1}, function)))
        .saga("one-1");
  };
  const auto misspelled = after(to("board", "a", "pni"));
  CHECK(misspelled.status == sagas::run::status::parked);
  CHECK(misspelled.fault.value().message.find("has no command 'pni'; it has pin, typing") != std::string::npos);
  CHECK(after(to_query("list_nothing")).fault.value().code == "unknown_query");
  const auto invalid = after(to("board", "a", "pin", json_object{{"text", 1}}));
  CHECK(invalid.status == sagas::run::status::compensated);
  CHECK(invalid.fault.value().code == "wrong_type");
}

TEST_CASE("by name: a query's parameters are encoded by its contract") {
  call request = to_query("list_notices", json_object{{"board", "a"}});
  sagas::contract_directory({on_inbox({})}).encode_body(request);
  CHECK(request.name == "ListNotices");
  CHECK(request.body == encode(list_notices{.board = "a"}));
}

TEST_CASE("by name: an unknown event stops the start, and an aggregate that is not hosted causes a warning") {
  const auto misspelled = sagas::link_domains({on_inbox({}, "board.pinnd")});
  CHECK(describe(misspelled.error()) ==
        "unknown_event: 'board' has no event 'pinnd'; it has pinned, cleared (reaction 'inbox')");
  std::vector<std::string> warnings;
  const auto linked = sagas::link_domains({on_inbox({}, "bike.taken")},
                                          [&](const runtime::note& note) { warnings.emplace_back(note.message); });
  CHECK(linked.value().at(0).reactions.empty());
  REQUIRE(warnings.size() == 2);
  CHECK(warnings[1] == "read model 'latest' will not receive bike.taken: this node has no aggregate 'bike'");
}

}  // namespace bv::test::board
