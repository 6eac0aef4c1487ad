// Reactions, deliveries and steps in C++ on the real runtime. The Lua tally is only their source and target.
// covers: sagas/engine/dead_letter.cpp
#include <stdexcept>

#include "base/schema/sagas/saga_list.hpp"
#include "sagas/engine/dead_letter.hpp"
#include "tests/tools/server/lua/defined/scripted_node.hpp"

namespace bv::test {
namespace {

using namespace std::chrono_literals;
using call_list = std::vector<sagas::call>;

/// Events of tally/in go to the functions below, which a test replaces to "deploy a fix".
struct relaying_node : scripted_node {
  relaying_node() : scripted_node(domains(this)) {}

  static std::vector<domain> domains(relaying_node* self) {
    auto all = checked(domains_of_script(tally));
    sagas::reaction relay{"relay", "tally", 0, false, [self](const runtime::logged_event& event, bytes_view) {
                            return event.entity.id() == "in" && self->react ? self->react() : call_list{};
                          }};
    sagas::delivery post{"post",
                         {{"tally"}},
                         [self](const runtime::logged_event& event) -> std::optional<entity_key> {
                           if (event.entity.id() != "in" || !self->deliver) return std::nullopt;
                           if (event.version == self->unroutable) throw std::runtime_error("no route");
                           return key("tally/out");
                         },
                         [self](std::span<const runtime::logged_event> events) {
                           // The tally takes one number: a batch fails as its first event does.
                           return self->adding(self->deliver(events.front().version)).body;
                         }};
    sagas::definition flow;
    flow.name = "flow";
    flow.decode_input = [](bytes_view) { return sagas::saga_input(); };
    flow.steps.emplace_back().acts.emplace_back().forward = [self](const void*, const sagas::step_results&,
                                                                   sagas::calls& made) {
      made.emplace_back(self->adding(std::stoi(self->step_input)));
    };
    all.push_back(domain("test").reaction(std::move(relay).ignore_rejection("saga_unknown")).delivery(post).saga(flow));
    return all;
  }

  [[nodiscard]] sagas::call adding(int number, const std::string& id = "out") const {
    return {sagas::call::target::entity, "tally", id,
            *schema::to_message(contract(key("tally/in")).command_root(),
                                R"({"add": {"n": )" + std::to_string(number) + "}}")};
  }
  void settle() {
    for (int i = 0; i < 4; ++i) here.advance(5s);
  }
  std::vector<sagas::saga_list::saga_row> letters() {
    settle();
    return here.answer<sagas::saga_list::saga_page>(sagas::saga_list::list_dead_letters{}).items;
  }
  sagas::saga_list::saga_row letter() {
    const auto all = letters();
    REQUIRE(all.size() == 1);
    return all.front();
  }
  void redrive() { here.tell<sagas::run::contract>(letter().id, sagas::run::redrive{}, "operator"); }
  void discard() { here.tell<sagas::run::contract>(letter().id, sagas::run::discard{"obsolete"}, "operator"); }
  std::string out() {
    settle();
    return state("tally/out");
  }
  /// As after a crash that lost the cursor.
  void redeliver() {
    runtime::node_options options;
    here.application.register_with(options);
    bool done = false;
    options.handlers.front()->handle(here.node->events().history(key("tally/in"), 0, 1)->front(), here.node->entities(),
                                     [&](const result<void>& outcome) { done = outcome.has_value(); });
    settle();
    REQUIRE(done);
  }

  std::function<call_list()> react;
  std::function<int(std::uint64_t version)> deliver;
  std::uint64_t unroutable = 0;
  std::string step_input;
};

TEST_CASE("dead letters: a failed call is listed once, and only it is redriven") {
  for (const std::string code : {"bad_address", "unlucky", "handler_failed", "saga_definition_unknown"}) {
    relaying_node node;
    auto second = code == "bad_address" ? node.adding(2, "Main Street \xff") : node.adding(13);
    if (code == "handler_failed") second.to = sagas::call::target::service;
    if (code == "saga_definition_unknown") second.to = sagas::call::target::saga;
    node.react = [&] { return call_list{node.adding(1), second}; };
    node.add("in", 1);
    node.redeliver();
    CHECK(node.letter().id == "reaction.test.relay-tally.in.1.1");
    CHECK(node.letter().code == code);
    node.redrive();
    CHECK(node.letter().code == code);
    CHECK(node.letter().step == "tally.added");
    second = node.adding(2);
    node.redrive();
    CHECK(node.letters().empty());
    CHECK(node.out() == R"({"seen":[1,2]})");
  }
}

TEST_CASE("dead letters: after an exception, a redrive and a redelivery have one effect") {
  relaying_node node;
  node.react = []() -> call_list { throw std::runtime_error("broken"); };
  node.add("in", 1);
  node.redrive();
  CHECK_HAS(node.letter().message, "broken");
  node.react = [&] {
    auto rejected = node.adding(13);
    rejected.otherwise = std::make_shared<const sagas::call>(node.adding(7));
    return call_list{rejected};
  };
  node.redrive();
  CHECK(node.out() == R"({"seen":[7]})");
  node.redeliver();
  CHECK(node.out() == R"({"seen":[7]})");
  CHECK(node.letters().empty());
}

TEST_CASE("dead letters: a redrive does not repeat what a redelivery to the fixed code has done") {
  relaying_node node;
  node.react = [&] { return call_list{node.adding(13, "wrong")}; };
  node.add("in", 1);
  node.react = [&] { return call_list{node.adding(2)}; };
  node.redeliver();
  node.redrive();
  CHECK(node.letters().empty());
  CHECK(node.out() == R"({"seen":[2]})");
}

TEST_CASE("dead letters: none for an expected rejection, or for a redelivery to changed code") {
  relaying_node node;
  int number = 1;
  node.react = [&] {
    return call_list{sagas::to<sagas::run::contract>("none", sagas::run::cancel{}), node.adding(number++)};
  };
  node.add("in", 1);
  node.redeliver();
  CHECK(node.letters().empty());
  CHECK(node.out() == R"({"seen":[1]})");
}

TEST_CASE("dead letters: nothing overtakes a failed delivery until it is fixed or discarded") {
  for (const std::string cause : {"rejection", "command", "receiver"}) {
    CAPTURE(cause);
    relaying_node node;
    if (cause == "receiver") node.unroutable = 1;
    node.deliver = [&](std::uint64_t version) {
      if (version == 1 && cause == "command") throw std::runtime_error("broken");
      return version == 1 ? 13 : 2;
    };
    node.add("in", 1);
    CHECK(node.letter().id == "delivery.post-tally.in.1.all-blocking1");
    node.add("in", 2);
    node.redrive();
    CHECK(node.out() == R"({"seen":[]})");
    node.settle();
    CHECK(node.letter().id == "delivery.post-tally.in.1.all-blocking2");
    node.discard();
    CHECK(node.letters().empty());
    CHECK(node.out() == R"({"seen":[2]})");
  }
}

TEST_CASE("dead letters: an event that is too large to copy stays in the subscription") {
  relaying_node node;
  const runtime::note_handler notes = [](const runtime::note&) {};
  sagas::dead_letter large{{}, {error_kind::conflict, "unlucky", "no"}};
  large.event.entity = relaying_node::key("tally/" + std::string(128, 'x'));
  large.event.payload.resize(300'000);
  std::optional<bool> passed;
  sagas::record_dead_letter("reaction.test.relay", large, node.here.node->entities(), notes,
                            [&](const result<void>& outcome) { passed = outcome.has_value(); });
  CHECK_HAS(node.letter().message, std::string(large.event.entity.id()));
  CHECK(passed == false);
}

TEST_CASE("dead letters: an exception in a step parks the saga until it is redriven") {
  relaying_node node;
  node.react = [] { return call_list{{sagas::call::target::saga, "flow", "1", {}}}; };
  node.add("in", 1);
  node.here.advance(1s);
  CHECK_HAS(node.state("saga/flow-1"), "handler_failed");
  node.step_input = "5";
  node.redrive();
  CHECK(node.out() == R"({"seen":[5]})");
  CHECK_HAS(node.state("saga/flow-1"), R"("status":"completed")");
}

}  // namespace
}  // namespace bv::test
